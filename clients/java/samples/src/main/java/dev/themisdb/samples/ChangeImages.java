package dev.themisdb.samples;

import dev.themisdb.client.Change;
import dev.themisdb.client.ChangeFeed;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Read every revision of two collections from one feed, a whole transaction at a time. */
final class ChangeImages {

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      String suffix = UUID.randomUUID().toString().substring(0, 8);
      String orders = "orders_" + suffix;
      String payments = "payments_" + suffix;
      List<String> names = List.of(orders, payments);
      CollectionSettings settings = CollectionSettings.builder().changeImages(true).build();
      names.forEach(name -> db.admin().createCollection(name, "document", settings));

      try (ChangeFeed feed = db.changes(names)) {
        db.collection(orders).put("o1", Map.of("state", "open"));
        db.transaction(
            tx -> {
              tx.collection(payments).put("p1", Map.of("order", "o1"));
              return tx.collection(orders).patch("o1", Map.of("state", "paid"));
            });
        db.collection(orders).patch("o1", Map.of("state", "packed"));

        int commits = 0;
        for (Change change : feed.stream().limit(4).toList()) {
          System.out.println(change.key() + " " + change.before() + " -> " + change.document());
          if (Boolean.TRUE.equals(change.endsTransaction())) {
            System.out.println("commit " + change.transaction());
            commits++;
          }
        }
        Sample.check(commits == 3);
      }
      names.forEach(db.admin()::dropCollection);
    }
  }
}
