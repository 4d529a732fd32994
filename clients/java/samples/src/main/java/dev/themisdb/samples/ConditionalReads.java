package dev.themisdb.samples;

import dev.themisdb.client.CollectionHandle;
import dev.themisdb.client.ConditionalRead;
import dev.themisdb.client.Database;
import dev.themisdb.client.Entity;
import dev.themisdb.client.Themis;
import dev.themisdb.client.VersionMatch;
import java.util.Map;
import java.util.UUID;

/** Revalidate a cached copy: an unchanged document is not transferred again. */
final class ConditionalReads {

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      String page = UUID.randomUUID().toString();
      db.collection("pages").put(page, Map.of("title", "Home"));
      // Conditional reads are a feature of the client underneath.
      CollectionHandle pages = db.client().collection("pages");
      Entity copy = pages.getEntity(page).orElseThrow();
      VersionMatch known = VersionMatch.of(copy.version());

      ConditionalRead again = pages.getEntityIfNoneMatch(page, known);
      System.out.println("unchanged: " + again.isNotModified());

      db.collection("pages").patch(page, Map.of("title", "Start"));
      again = pages.getEntityIfNoneMatch(page, known);
      System.out.println("changed: " + again.entity().orElseThrow().doc());
      db.collection("pages").delete(page);
    }
  }
}
