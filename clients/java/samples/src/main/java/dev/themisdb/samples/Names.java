package dev.themisdb.samples;

import dev.themisdb.client.Entity;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.errors.InvalidNameException;
import java.util.Map;

/** Address entities by name, by {@code collection/key} ID, or by UUID. */
final class Names {

  public static void main(String[] args) {
    try (ThemisClient db =
        ThemisClient.builder().endpoints(Sample.endpoint()).namespace("samples").build()) {
      db.put("document", "airports", "EWR", Map.of("city", "Newark"));
      System.out.println("by its name: " + db.get("document", "airports", "EWR").orElseThrow());
      System.out.println("by its id: " + db.getByUrn("airports/EWR").orElseThrow());

      // Every SDK maps a name to the same UUID.
      Entity entity = db.getEntity("document", "airports", "EWR").orElseThrow();
      String uuid = entity.urn().uuid();
      Sample.check(db.getEntity("document", "airports", uuid).orElseThrow().key().equals("EWR"));

      String key = db.insert("document", "notes", Map.of("text", "call back"));
      System.out.println("a new note: " + key + " " + db.get("document", "notes", key));

      try {
        db.get("document", "airports", "EWR/LAX");
      } catch (InvalidNameException e) {
        System.out.println(e.getMessage());
      }
      db.delete("document", "airports", "EWR");
    }
  }
}
