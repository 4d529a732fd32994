package dev.themisdb.samples;

import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.hooks.Hooks;
import dev.themisdb.client.hooks.RequestEnd;
import dev.themisdb.client.hooks.RequestRetry;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;

/** Collect call counts and latency with a hook, and read the node's own metrics. */
final class HooksAndMetrics {

  /** Counts calls by operation and outcome. Hooks run on the call's thread, so keep them short. */
  private static final class CallMetrics implements Hooks {
    final Map<String, LongAdder> calls = new TreeMap<>();
    final LongAdder nanos = new LongAdder();
    final LongAdder retries = new LongAdder();

    @Override
    public void onRequestRetry(RequestRetry retry) {
      retries.increment();
    }

    @Override
    public void onRequestEnd(RequestEnd end) {
      String outcome = end.error() == null ? "ok" : end.error().getClass().getSimpleName();
      synchronized (calls) {
        calls.computeIfAbsent(end.operation() + " " + outcome, key -> new LongAdder()).increment();
      }
      nanos.add(end.duration().toNanos());
    }
  }

  public static void main(String[] args) {
    CallMetrics metrics = new CallMetrics();
    try (Database db =
        Themis.connect(Sample.url(), ConnectOptions.builder().hooks(metrics).build())) {
      for (int i = 0; i < 20; i++) {
        String uuid = UUID.randomUUID().toString();
        db.collection("counted").put(uuid, Map.of("i", i));
        db.collection("counted").get(uuid);
        db.collection("counted").delete(uuid);
      }
      System.out.println("by operation: " + metrics.calls);
      Duration all = Duration.ofNanos(metrics.nanos.sum());
      System.out.println(all.toMillis() + " ms in all, " + metrics.retries + " retries");
      Sample.check(metrics.calls.get("putEntity ok").sum() == 20);

      String line =
          db.client()
              .metrics()
              .lines()
              .filter(each -> each.startsWith("themis_"))
              .findFirst()
              .get();
      System.out.println("one of the node's metrics: " + line);
    }
  }
}
