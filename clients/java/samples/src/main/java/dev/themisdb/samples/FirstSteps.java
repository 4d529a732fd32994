package dev.themisdb.samples;

import dev.themisdb.client.CollectionHandle;
import dev.themisdb.client.ThemisClient;
import java.util.Map;

/** Write, read, change and delete one document. */
final class FirstSteps {

  /** A document may be read as an object, too. */
  record Person(String name, int age, String city) {}

  public static void main(String[] args) {
    try (ThemisClient client =
        ThemisClient.builder().endpoints(Sample.endpoint()).namespace("samples").build()) {
      CollectionHandle people = client.collection("people");
      String alice = people.insert(Map.of("name", "Alice", "age", 30));
      System.out.println("written: " + alice);

      System.out.println("read: " + people.get(alice).orElseThrow());

      people.patch(alice, Map.of("age", 31, "city", "Rome"));
      System.out.println("changed: " + people.get(alice, Person.class).orElseThrow());

      people.delete(alice);
      System.out.println("deleted: " + people.get(alice));
    }
  }
}
