package dev.themisdb.samples;

import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** Place orders in transactions: an order and its stock change together. */
final class Transactions {

  public static void main(String[] args) {
    try (ThemisClient db =
        ThemisClient.builder().endpoints(Sample.endpoint()).namespace("samples").build()) {
      String item = "lamp-" + UUID.randomUUID().toString().substring(0, 8);
      db.put("document", "stock", item, Map.of("left", 3));

      // No two orders can have the same number: a duplicate would throw UniqueViolationException.
      db.createCollection("orders", "document", CollectionSettings.builder().existOk(true).build());
      CreateIndexOptions unique = CreateIndexOptions.builder().unique(true).sparse(true).build();
      db.createIndex("orders", List.of("item", "number"), unique);

      List<String> orders =
          IntStream.range(0, 5)
              .parallel()
              .mapToObj(customer -> db.runTransaction(tx -> order(tx, item)))
              .flatMap(Optional::stream)
              .toList();
      System.out.println("5 customers, " + orders.size() + " orders");
      Sample.check(orders.size() == 3);

      // One attempt: a conflict would make commit throw TransactionConflictException.
      try (Transaction tx = db.transaction()) {
        tx.collection("stock").delete(item);
        orders.forEach(tx.collection("orders")::delete);
        tx.commit();
      }
    }
  }

  /** It runs again after a conflict, so it has no effects outside the transaction. */
  private static Optional<String> order(Transaction tx, String item) {
    int left = tx.get("document", "stock", item).orElseThrow().get("left").intValue();
    if (left == 0) {
      return Optional.empty();
    }
    tx.patch("document", "stock", item, Map.of("left", left - 1));
    return Optional.of(tx.insert("document", "orders", Map.of("item", item, "number", left)));
  }
}
