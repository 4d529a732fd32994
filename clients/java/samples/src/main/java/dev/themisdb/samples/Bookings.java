package dev.themisdb.samples;

import dev.themisdb.client.Database;
import dev.themisdb.client.DatabaseTransaction;
import dev.themisdb.client.RowOptions;
import dev.themisdb.client.Themis;
import dev.themisdb.client.TransactionOptions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Book a court only if it is free: queries in a transaction are serializable. */
final class Bookings {

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      String day = "day-" + UUID.randomUUID().toString().substring(0, 8);

      // With the index, bookings of different courts or days do not conflict.
      db.collection("bookings").createIndex(List.of("day", "court"));

      IntStream players = IntStream.range(0, 5).parallel();
      Sample.check(players.filter(player -> db.transaction(tx -> book(tx, day))).count() == 1);

      String report = db.transaction(tx -> report(tx, day), TransactionOptions.READ_ONLY);
      System.out.println(report);
    }
  }

  private static boolean book(DatabaseTransaction tx, String day) {
    Map<String, ?> slot = Map.of("court", 3, "day", day);
    String taken = "FOR b IN bookings FILTER b.court == @court && b.day == @day RETURN 1";
    if (!tx.query(taken, slot).isEmpty()) {
      return false;
    }
    tx.query("INSERT {court: @court, day: @day} INTO bookings", slot);
    return true;
  }

  /** Both calls read one snapshot, whatever is booked meanwhile. */
  private static String report(DatabaseTransaction tx, String day) {
    String ofDay = "FOR b IN bookings FILTER b.day == @day RETURN b.court";
    List<Integer> courts = tx.query(ofDay, Map.of("day", day), RowOptions.of(Integer.class));
    long total = tx.collection("bookings").count();
    return "courts booked on " + day + ": " + courts + "; bookings in all: " + total;
  }
}
