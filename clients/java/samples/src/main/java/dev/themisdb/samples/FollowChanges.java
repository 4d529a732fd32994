package dev.themisdb.samples;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Change;
import dev.themisdb.client.ChangeFeed;
import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.CollectionHandle;
import dev.themisdb.client.ThemisClient;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Keep a copy of a collection from its change feed, stop, and resume from a saved position. */
final class FollowChanges {

  public static void main(String[] args) {
    try (ThemisClient db =
        ThemisClient.builder().endpoints(Sample.endpoint()).namespace("samples").build()) {
      CollectionHandle accounts =
          db.collection("accounts_" + UUID.randomUUID().toString().substring(0, 8));
      accounts.put("alice", Map.of("balance", 100));
      accounts.put("bob", Map.of("balance", 50));

      Map<String, ObjectNode> copy = new HashMap<>();
      String saved;
      try (ChangeFeed feed =
          accounts.changes(ChangeFeedOptions.builder().since("start").follow(false).build())) {
        for (Change change : feed) {
          apply(change, copy);
        }
        saved = feed.position();
      }

      accounts.patch("alice", Map.of("balance", 150));
      accounts.delete("bob");

      // Without follow(false) the feed waits for further changes.
      try (ChangeFeed feed = accounts.changes(ChangeFeedOptions.builder().since(saved).build())) {
        feed.stream().limit(2).forEach(change -> apply(change, copy));
      }
      Sample.check(copy.toString().equals("{alice={\"balance\":150}}"));
      db.dropCollection(accounts.name());
    }
  }

  private static void apply(Change change, Map<String, ObjectNode> copy) {
    ObjectNode document = change.document();
    System.out.println(change.type() + " " + change.key() + " " + document);
    if (document == null) {
      copy.remove(change.key());
    } else {
      copy.put(change.key(), document);
    }
  }
}
