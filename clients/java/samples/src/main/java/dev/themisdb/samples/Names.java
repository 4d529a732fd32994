package dev.themisdb.samples;

import dev.themisdb.client.Database;
import dev.themisdb.client.Key;
import dev.themisdb.client.Themis;
import dev.themisdb.client.errors.InvalidNameException;
import java.util.Map;

/** Address documents by name, by {@code collection/key} ID, or by UUID. */
final class Names {

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      var airports = db.collection("airports");
      airports.put("EWR", Map.of("city", "Newark"));
      System.out.println("by its name: " + airports.get("EWR").orElseThrow());
      System.out.println("by its ID: " + airports.get("airports/EWR").orElseThrow());

      // Every SDK maps a name to the same UUID.
      Sample.check(airports.get(Key.of("EWR").uuid()).equals(airports.get("EWR")));
      System.out.println(
          "a generated key: " + db.collection("notes").insert(Map.of("text", "call back")).key());

      try {
        airports.get("EWR/LAX");
      } catch (InvalidNameException e) {
        System.out.println(e.getMessage());
      }
      airports.delete("EWR");
    }
  }
}
