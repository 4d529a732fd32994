package dev.themisdb.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Tests change feed cancellation and closing; the conformance cases cover the rest. */
@EnabledIf(value = "isPossible", disabledReason = "neither THEMIS_ENDPOINT nor themis-server")
class ChangesLiveTest {

  static boolean isPossible() {
    return LiveNode.isPossible();
  }

  @Test
  void cancellingLosesNothingAndClosingEndsAWait() throws Exception {
    String namespace = "ns-" + UUID.randomUUID().toString().substring(0, 8);
    try (LiveNode node = LiveNode.start();
        AsyncThemisClient client =
            AsyncThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build()) {
      var users = client.collection("users");
      users.put("alice", Map.of()).join();
      AsyncChangeFeed feed = client.changes("users").open().join();
      assertTrue(feed.next().cancel(true));
      users.delete("alice").join();

      BlockingQueue<String> keys = new LinkedBlockingQueue<>();
      CompletableFuture<Void> following = feed.forEach(change -> keys.add(change.key()));
      assertEquals("alice", keys.poll(30, SECONDS));
      users.put("bob", Map.of()).join();
      assertEquals("bob", keys.poll(30, SECONDS));
      feed.close();
      following.get(30, SECONDS);
    }
  }
}
