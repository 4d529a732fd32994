package dev.themisdb.samples;

import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.errors.ServerException;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.TransportFailure;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/** Test application code without a node, using a fake transport. */
final class TestingWithoutAServer {

  record Person(String name) {}

  /** The application code under test. */
  private static String greeting(Database db, String uuid) {
    try {
      return db.collection("people", Person.class)
          .get(uuid)
          .map(person -> "Hello, " + person.name() + "!")
          .orElse("Who are you?");
    } catch (ServerException e) {
      return "Come back later.";
    }
  }

  private static String greetingWith(FakeTransport transport) {
    try (Database db =
        Themis.connect("http://fake", ConnectOptions.builder().transport(transport).build())) {
      return greeting(db, UUID.randomUUID().toString());
    }
  }

  public static void main(String[] args) {
    FakeTransport alice =
        new FakeTransport(request -> Responses.json(200, Map.of("name", "Alice")));
    System.out.println(greetingWith(alice));
    System.out.println("it asked for " + alice.requests().get(0).target());

    System.out.println(
        greetingWith(
            new FakeTransport(request -> Responses.problem(404, "entity_not_found", false))));
    System.out.println(
        greetingWith(new FakeTransport(request -> Responses.problem(500, "internal", false))));

    // The SDK transparently retries a dropped connection.
    AtomicInteger calls = new AtomicInteger();
    FakeTransport flaky =
        new FakeTransport(
            request -> {
              if (calls.incrementAndGet() == 1) {
                throw new TransportFailure(TransportFailure.Kind.LOST, "cut off", true);
              }
              return Responses.json(200, Map.of("name", "Bob"));
            });
    System.out.println(greetingWith(flaky) + " after " + calls + " attempts");
    Sample.check(calls.get() == 2);
  }
}
