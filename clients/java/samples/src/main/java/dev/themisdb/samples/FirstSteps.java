package dev.themisdb.samples;

import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentCollection;
import dev.themisdb.client.Themis;
import dev.themisdb.client.Update;

/** Write, read, change and delete one document. */
final class FirstSteps {

  record Person(String name, int age, String city) {}

  public static void main(String[] args) {
    try (Database db = Themis.connect(Sample.url())) {
      DocumentCollection<Person> people = db.collection("people", Person.class);
      String alice = people.insert(new Person("Alice", 30, "Bonn")).key();
      System.out.println("read: " + people.get(alice).orElseThrow());

      Person changed = people.update(alice, new Update().inc("age", 1).set("city", "Rome"));
      System.out.println("changed: " + changed);
      System.out.println("deleted: " + people.delete(alice));
    }
  }
}
