package dev.themisdb.samples;

import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.hooks.Hooks;
import dev.themisdb.client.hooks.RequestRetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keep writing through a leader failover, without failed, duplicated or lost writes.
 *
 * <p>Run it against a cluster ({@code ./themis cluster up --nodes 3}) with {@code SECONDS=20} in
 * the environment, and kill a node meanwhile ({@code ./themis cluster kill 2}, later {@code
 * ./themis cluster start 2}). It also runs on a single node.
 */
final class Failover {

  record Entry(int number) {}

  /** Counts retries. */
  private static final class Retries implements Hooks {
    private final AtomicInteger count = new AtomicInteger();

    @Override
    public void onRequestRetry(RequestRetry retry) {
      count.incrementAndGet();
    }
  }

  public static void main(String[] args) throws InterruptedException {
    Retries retries = new Retries();
    // Each document's number is its index in this list.
    List<String> acknowledged = new ArrayList<>();
    try (Database db =
        Themis.connect(Sample.url(), ConnectOptions.builder().hooks(retries).build())) {
      var ledger = db.collection("ledger", Entry.class);
      for (int second = 1; second <= Sample.seconds(); second++) {
        int writes = 0;
        long slowest = 0;
        long began = System.nanoTime();
        while (System.nanoTime() - began < 1_000_000_000L) {
          String uuid = UUID.randomUUID().toString();
          int number = acknowledged.size();
          long started = System.nanoTime();
          // The idempotency key makes a retry after failover safe. A write applied twice would
          // report created == false.
          var written = ledger.put(uuid, new Entry(number));
          slowest = Math.max(slowest, System.nanoTime() - started);
          Sample.check(Boolean.TRUE.equals(written.created()));
          acknowledged.add(uuid);
          Sample.check(has(ledger.get(uuid), number));
          writes++;
          Thread.sleep(5);
        }
        System.out.printf(
            "second %d: %d writes acknowledged, the slowest took %d ms, %d retries%n",
            second, writes, slowest / 1_000_000, retries.count.getAndSet(0));
      }
      List<Optional<Entry>> found = ledger.getMany(acknowledged);
      int missing = 0;
      for (int number = 0; number < found.size(); number++) {
        missing += has(found.get(number), number) ? 0 : 1;
      }
      System.out.printf("%d writes acknowledged, %d missing%n", acknowledged.size(), missing);
      Sample.check(missing == 0);
      ledger.deleteMany(acknowledged);
    }
  }

  private static boolean has(Optional<Entry> document, int number) {
    return document.isPresent() && document.get().number() == number;
  }
}
