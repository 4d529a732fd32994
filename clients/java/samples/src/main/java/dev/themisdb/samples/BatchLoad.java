package dev.themisdb.samples;

import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.errors.PutManyException;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Load many rows with few requests, read some back, and see what a partial failure looks like. */
final class BatchLoad {

  /** With its own key, a row can be loaded again without a duplicate. */
  record Row(String _key, long square) {}

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      var rows = db.collection("java_rows", Row.class);
      Stream<Row> source = LongStream.range(0, 5000).mapToObj(n -> new Row("row-" + n, n * n));
      System.out.println(rows.putMany(source::iterator) + " rows written");
      System.out.println(
          "two found, one missing: " + rows.getMany(List.of("row-3", "none", "row-5")));

      try {
        rows.putMany(List.of(new Row("row-1", 1), new Row("not/a/key", 0)));
      } catch (PutManyException e) {
        System.out.println(e.getMessage());
      }
      Sample.check(rows.count() == 5000);
    }
  }
}
