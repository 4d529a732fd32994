package dev.themisdb.samples;

import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.Consistency;
import dev.themisdb.client.Database;
import dev.themisdb.client.Entity;
import dev.themisdb.client.ReadOptions;
import dev.themisdb.client.Themis;
import dev.themisdb.client.errors.LagExceededException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/**
 * Read from the nearest replica with session consistency, and pass the session to another client.
 */
final class ReplicaReads {

  public static void main(String[] args) {
    String uuid = UUID.randomUUID().toString();
    try (Database shop = connect();
        Database invoices = connect()) {
      shop.collection("orders").put(uuid, Map.of("state", "paid"));

      // The session guarantees that the replica has this client's write.
      // The client underneath also tells which node answered.
      Entity order = shop.client().getEntity("document", "orders", uuid).orElseThrow();
      System.out.printf("%s from %s, a %s", order.doc(), order.node(), order.role());
      // The lag is not always known.
      System.out.println(order.lagMs() == null ? "" : ", at most " + order.lagMs() + " ms behind");

      // The token is a short string that can travel in a cookie or a message.
      invoices.mergeSession(shop.sessionToken());
      Sample.check(invoices.collection("orders").get(uuid).isPresent());

      // Bounded staleness: a replica that is too far behind defers to the leader.
      try {
        ReadOptions fresh = ReadOptions.bounded(Duration.ofMillis(200));
        System.out.println(shop.collection("orders").get(uuid, fresh).orElseThrow());
      } catch (LagExceededException e) {
        System.out.println("no replica is fresh enough; the best is behind by " + e.lagMs());
      }
      shop.collection("orders").delete(uuid);
    }
  }

  /** Reads from replicas near dc1. Writes always go to leaders. */
  private static Database connect() {
    return Themis.connect(
        Sample.url(),
        ConnectOptions.builder().consistency(Consistency.EVENTUAL).datacenter("dc1").build());
  }
}
