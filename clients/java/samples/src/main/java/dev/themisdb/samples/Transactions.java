package dev.themisdb.samples;

import dev.themisdb.client.CreateIndexOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.DatabaseTransaction;
import dev.themisdb.client.Themis;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** Place orders in transactions: an order and its stock change together. */
final class Transactions {

  record Stock(int left) {}

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      String item = "lamp-" + UUID.randomUUID().toString().substring(0, 8);
      db.collection("stock").put(item, Map.of("left", 3));

      // No two orders can have the same number: a duplicate would throw UniqueViolationException.
      CreateIndexOptions unique = CreateIndexOptions.builder().unique(true).sparse(true).build();
      db.collection("orders").createIndex(List.of("item", "number"), unique);

      List<String> orders =
          IntStream.range(0, 5)
              .parallel()
              .mapToObj(customer -> db.transaction(tx -> order(tx, item)))
              .flatMap(Optional::stream)
              .toList();
      System.out.println("5 customers, " + orders.size() + " orders");
      Sample.check(orders.size() == 3);

      db.transaction(
          tx -> {
            tx.collection("stock").delete(item);
            return tx.collection("orders").deleteMany(orders);
          });
    }
  }

  /** It runs again after a conflict, so it has no effects outside the transaction. */
  private static Optional<String> order(DatabaseTransaction tx, String item) {
    var stock = tx.collection("stock", Stock.class);
    int left = stock.get(item).orElseThrow().left();
    if (left == 0) {
      return Optional.empty();
    }
    stock.put(item, new Stock(left - 1));
    return Optional.of(tx.collection("orders").insert(Map.of("item", item, "number", left)).key());
  }
}
