package dev.themisdb.samples;

import dev.themisdb.client.Change;
import dev.themisdb.client.ChangeFeed;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.CollectionSettings;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.Transaction;
import dev.themisdb.client.generated.Model;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Read every revision of two collections from one feed, a whole transaction at a time. */
final class ChangeImages {

  public static void main(String[] args) {
    try (ThemisClient db =
        ThemisClient.builder().endpoints(Sample.endpoint()).namespace("samples").build()) {
      String suffix = UUID.randomUUID().toString().substring(0, 8);
      String orders = "orders_" + suffix;
      String payments = "payments_" + suffix;
      List<String> names = List.of(orders, payments);
      CollectionSettings settings = CollectionSettings.builder().changeImages(true).build();
      names.forEach(name -> db.createCollection(name, Model.DOCUMENT, settings));

      try (ChangeFeed feed = db.changes(names, ChangeFeedOptions.DEFAULT)) {
        db.collection(orders).put("o1", Map.of("state", "open"));
        try (Transaction tx = db.transaction()) {
          tx.collection(payments).put("p1", Map.of("order", "o1"));
          tx.collection(orders).patch("o1", Map.of("state", "paid"));
          tx.commit();
        }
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
      names.forEach(db::dropCollection);
    }
  }
}
