package dev.themisdb.samples;

import dev.themisdb.client.Consistency;
import dev.themisdb.client.Database;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.RowIterator;
import dev.themisdb.client.RowOptions;
import dev.themisdb.client.Themis;
import dev.themisdb.client.errors.QueryException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Run AQL: fetch all rows, stream rows, explain a plan, and handle a syntax error. */
final class Queries {

  /** Rows may be read as objects. */
  record Count(String to, int n) {}

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      String trips = "trips_" + UUID.randomUUID().toString().substring(0, 8);
      List<String> to = List.of("Rome", "Oslo", "Rome", "Lima", "Rome", "Oslo");
      for (int n = 0; n < to.size(); n++) {
        db.collection(trips).put("trip-" + n, Map.of("to", to.get(n), "km", n * 100));
      }

      // Pass values and collection names as bind parameters.
      String counted =
          """
          FOR t IN @@trips FILTER t.km >= @km
            COLLECT to = t.to WITH COUNT INTO n SORT n DESC, to
            RETURN {to, n}\
          """;
      Map<String, Object> params = Map.of("@trips", trips, "km", 100);
      for (Count row : db.query(counted, params, RowOptions.of(Count.class))) {
        System.out.println(row.n() + " trips to " + row.to());
      }
      System.out.println(db.explain(counted, params));

      // Read one snapshot across all shards.
      QueryOptions snapshot = QueryOptions.builder().consistency(Consistency.SNAPSHOT).build();
      String total = "RETURN SUM(FOR t IN @@trips RETURN t.km)";
      for (Long km :
          db.query(total, Map.of("@trips", trips), RowOptions.of(Long.class).with(snapshot))) {
        System.out.println("in all: " + km + " km");
      }

      // Rows are fetched lazily, and closing the stream ends the query.
      QueryOptions longTimeout =
          QueryOptions.builder().timeout(Duration.ofMinutes(2)).batchSize(2).build();
      String far = "FOR t IN @@trips SORT t.km RETURN t.to";
      try (RowIterator<String> rows =
          db.stream(far, Map.of("@trips", trips), RowOptions.of(String.class).with(longTimeout))) {
        System.out.println("the nearest: " + rows.next());
      }

      try {
        db.query("FOR t IN trips\n  FILTER t.km = 100\n  RETURN t");
      } catch (QueryException e) {
        System.out.println(e.getMessage());
      }
      db.admin().dropCollection(trips);
    }
  }
}
