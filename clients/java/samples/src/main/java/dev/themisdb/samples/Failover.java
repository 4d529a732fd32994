package dev.themisdb.samples;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.DeleteEntry;
import dev.themisdb.client.RetryPolicy;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.hooks.Hooks;
import dev.themisdb.client.hooks.RequestRetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    // An election takes a second or two, so allow enough retries to outlast it.
    RetryPolicy policy =
        RetryPolicy.DEFAULT.withRetriesMax(20).withAttemptTimeout(Duration.ofSeconds(3));
    // Each document's number is its index in this list.
    List<String> acknowledged = new ArrayList<>();
    try (ThemisClient client =
        ThemisClient.builder()
            .endpoints(Sample.endpoints())
            .namespace("samples")
            .timeout(Duration.ofSeconds(20))
            .retry(policy)
            .hooks(retries)
            .build()) {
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
          var written = client.put("document", "ledger", uuid, Map.of("number", number));
          slowest = Math.max(slowest, System.nanoTime() - started);
          Sample.check(Boolean.TRUE.equals(written.created()));
          acknowledged.add(uuid);
          Sample.check(has(client.get("document", "ledger", uuid), number));
          writes++;
          Thread.sleep(5);
        }
        System.out.printf(
            "second %d: %d writes acknowledged, the slowest took %d ms, %d retries%n",
            second, writes, slowest / 1_000_000, retries.count.getAndSet(0));
      }
      List<Optional<ObjectNode>> found =
          client.batchGet("document", "ledger", acknowledged).documents();
      int missing = 0;
      for (int number = 0; number < found.size(); number++) {
        missing += has(found.get(number), number) ? 0 : 1;
      }
      System.out.printf("%d writes acknowledged, %d missing%n", acknowledged.size(), missing);
      Sample.check(missing == 0);
      client
          .batchDelete("document", "ledger", acknowledged.stream().map(DeleteEntry::of).toList())
          .throwIfFailed();
    }
  }

  private static boolean has(Optional<ObjectNode> document, int number) {
    return document.isPresent() && document.get().path("number").intValue() == number;
  }
}
