package dev.themisdb.samples;

import dev.themisdb.client.ChangeFeedOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentChange;
import dev.themisdb.client.Themis;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Keep a copy of a collection from its change feed, stop, and resume from a saved position. */
final class FollowChanges {

  record Account(int balance) {}

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      var accounts =
          db.collection("accounts_" + UUID.randomUUID().toString().substring(0, 8), Account.class);
      accounts.put("alice", new Account(100));
      accounts.put("bob", new Account(50));

      Map<String, Account> copy = new HashMap<>();
      String saved;
      try (var feed =
          accounts.changes(ChangeFeedOptions.builder().since("start").follow(false).build())) {
        for (DocumentChange<Account> change : feed) {
          apply(change, copy);
        }
        saved = feed.position();
      }

      accounts.patch("alice", Map.of("balance", 150));
      accounts.delete("bob");

      // Without follow(false) the feed waits for further changes.
      try (var feed = accounts.changes(ChangeFeedOptions.builder().since(saved).build())) {
        feed.stream().limit(2).forEach(change -> apply(change, copy));
      }
      Sample.check(copy.equals(Map.of("alice", new Account(150))));
      db.admin().dropCollection(accounts.name());
    }
  }

  private static void apply(DocumentChange<Account> change, Map<String, Account> copy) {
    Account document = change.document();
    System.out.println(change.type() + " " + change.key() + " " + document);
    if (document == null) {
      copy.remove(change.key());
    } else {
      copy.put(change.key(), document);
    }
  }
}
