package dev.themisdb.samples;

import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentPage;
import dev.themisdb.client.Filters;
import dev.themisdb.client.FindOptions;
import dev.themisdb.client.RowIterator;
import dev.themisdb.client.Themis;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Read a collection lazily, and in pages that can be resumed from a cursor. */
final class IterateCollection {

  record Item(int n) {}

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      var items = db.collection("walk_" + UUID.randomUUID().toString().substring(0, 8), Item.class);
      items.putMany(IntStream.range(0, 2500).mapToObj(Item::new).toList());

      try (RowIterator<Item> large = items.iterate(Filters.gte("n", 100))) {
        Sample.check(large.stream().count() == 2400);
      }

      String cursor = null;
      do {
        DocumentPage<Item> page =
            items.find(Map.of(), FindOptions.builder().limit(1000).after(cursor).build());
        System.out.println("a page of " + page.size());
        cursor = page.nextCursor();
      } while (cursor != null);
      db.admin().dropCollection(items.name());
    }
  }
}
