package dev.themisdb.samples;

import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.PreconditionFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Update one document from many threads without lost updates, using conditional writes. */
final class OptimisticLocking {

  private static final int THREADS = 4;
  private static final int STEPS = 10;

  record Counter(String _rev, int value) {}

  /** Adds one to the counter; returns how many tries it took. */
  private static int increment(Database db, String counter) {
    var counters = db.collection("counters", Counter.class);
    for (int tries = 1; ; tries++) {
      Counter current = counters.get(counter).orElseThrow();
      int next = current.value() + 1;
      try {
        WriteOptions ifUnchanged = WriteOptions.ifVersion(current._rev());
        counters.patch(counter, Map.of("value", next), ifUnchanged);
        return tries;
      } catch (PreconditionFailedException e) {
        System.out.println("conflict: the current version is " + e.version().orElseThrow());
      }
    }
  }

  public static void main(String[] args) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try (Database db = Themis.connect(Sample.url())) {
      String counter = UUID.randomUUID().toString();
      db.collection("counters").put(counter, Map.of("value", 0), WriteOptions.ifNew());
      List<Future<Integer>> running = new ArrayList<>();
      for (int i = 0; i < THREADS * STEPS; i++) {
        running.add(threads.submit(() -> increment(db, counter)));
      }
      int tries = 0;
      for (Future<Integer> each : running) {
        tries += each.get();
      }
      int value = db.collection("counters", Counter.class).get(counter).orElseThrow().value();
      System.out.printf(
          "%d increments took %d tries; the counter is %d%n", THREADS * STEPS, tries, value);
      Sample.check(value == THREADS * STEPS);
      db.collection("counters").delete(counter);
    } finally {
      threads.shutdown();
    }
  }
}
