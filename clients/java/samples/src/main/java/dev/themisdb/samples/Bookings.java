package dev.themisdb.samples;

import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.Transaction;
import dev.themisdb.client.TransactionOptions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Book a court only if it is free: queries in a transaction are serializable. */
final class Bookings {

  public static void main(String[] args) {
    try (ThemisClient db =
        ThemisClient.builder().endpoints(Sample.endpoint()).namespace("samples").build()) {
      String day = "day-" + UUID.randomUUID().toString().substring(0, 8);

      // With the index, bookings of different courts or days do not conflict.
      CollectionSettings existOk = CollectionSettings.builder().existOk(true).build();
      db.createCollection("bookings", "document", existOk);
      db.createIndex("bookings", List.of("day", "court"));

      IntStream players = IntStream.range(0, 5).parallel();
      Sample.check(players.filter(player -> db.runTransaction(tx -> book(tx, day))).count() == 1);

      String report = db.runTransaction(tx -> report(tx, day), TransactionOptions.READ_ONLY);
      System.out.println(report);
    }
  }

  private static boolean book(Transaction tx, String day) {
    Map<String, ?> slot = Map.of("court", 3, "day", day);
    String taken = "FOR b IN bookings FILTER b.court == @court && b.day == @day RETURN 1";
    if (!tx.query(taken, slot).isEmpty()) {
      return false;
    }
    tx.query("INSERT {court: @court, day: @day} INTO bookings", slot);
    return true;
  }

  /** Both queries read one snapshot, whatever is booked meanwhile. */
  private static String report(Transaction tx, String day) {
    String ofDay = "FOR b IN bookings FILTER b.day == @day RETURN b.court";
    List<Integer> courts = tx.query(ofDay, Integer.class, Map.of("day", day));
    long total = tx.query("RETURN LENGTH(bookings)", Long.class).get(0);
    return "courts booked on " + day + ": " + courts + "; bookings in all: " + total;
  }
}
