package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.InvalidUrnException;
import dev.themisdb.client.errors.PreconditionFailedException;
import dev.themisdb.client.generated.Model;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the requests of collection handles and their handling of system attributes. */
class CollectionHandleTest {

  private record User(String name, int age) {}

  private static final UUID ID = UUID.fromString("550e8400-e29b-41d4-a716-446655440000");
  private static final String ALICE = Key.of("alice").uuid();

  private final FakeTransport transport = new FakeTransport(CollectionHandleTest::answer);
  private final ThemisClient client =
      ThemisClient.builder().endpoints("http://fake").transport(transport).build();

  private static Response answer(Request request) {
    return request.method().equals("GET")
        ? Responses.json(200, Map.of("name", "Alice", "age", 30), Map.of("ETag", "\"5\""))
        : Responses.json(201, Map.of("version", 5));
  }

  private String sent(int number) {
    Request request = transport.requests().get(number);
    String body = new String(request.body(), StandardCharsets.UTF_8);
    return request.method() + " " + request.target().replace("%3A", ":") + " " + body;
  }

  @Test
  void callsTargetHandlesCollection() {
    HandleOptions options = HandleOptions.DEFAULT.withModel(Model.RELATIONAL).withNamespace("shop");
    var users = client.collection("users", User.class, options);
    users.put("alice", new User("Alice", 30));
    assertEquals(new User("Alice", 30), users.get(ID).orElseThrow());
    users.patch(ID, Map.of("age", 31), WriteOptions.ifVersion(5));
    assertTrue(users.delete("alice"));
    assertEquals(
        5, users.getEntityIfNoneMatch(ID, VersionMatch.of(4)).entity().orElseThrow().version());

    String entity = "/entity/urn:themis:relational:shop:users:";
    assertEquals("PUT " + entity + ALICE + "?name=alice {\"name\":\"Alice\",\"age\":30}", sent(0));
    assertEquals("GET " + entity + ID + " ", sent(1));
    assertEquals("PATCH " + entity + ID + " {\"age\":31}", sent(2));
    assertEquals("\"5\"", transport.requests().get(2).headers().get("If-Match"));
    assertEquals("DELETE " + entity + ALICE + " ", sent(3));
    assertEquals("GET " + entity + ID + " ", sent(4));
    assertEquals("\"4\"", transport.requests().get(4).headers().get("If-None-Match"));
  }

  @Test
  void systemAttributesAreStrippedOnWrite() {
    var users = client.collection("users");
    Map<String, Object> read = Map.of("_key", "alice", "_id", "users/alice", "_rev", "5", "n", 1);
    users.put("alice", read);
    users.patch("users/alice", read);
    for (int i = 0; i < 2; i++) {
      assertTrue(sent(i).endsWith(" {\"n\":1}"), sent(i));
    }
    users.put("bob", read);
    assertTrue(sent(2).endsWith("?name=bob {\"n\":1}"), sent(2));
  }

  @Test
  void insertUsesDocumentKey() {
    var users = client.collection("users");
    assertEquals("alice", users.insert(Map.of("_key", "alice")).key());
    assertEquals("bob", users.insert(Map.of("_id", "users/bob", "_rev", "1")).key());
    String made = users.insert(Map.of("about", "_key")).key();
    assertEquals(made, UUID.fromString(made).toString());
    assertTrue(sent(0).endsWith(ALICE + "?name=alice {}"), sent(0));
    assertTrue(sent(2).endsWith(made + " {\"about\":\"_key\"}"), sent(2));
    transport.requests().forEach(r -> assertEquals("*", r.headers().get("If-None-Match")));
    for (Map<String, Object> wrong :
        List.<Map<String, Object>>of(
            Map.of("_key", 5),
            Map.of("_id", "others/alice"),
            Map.of("_key", "alice", "_id", "users/bob"))) {
      assertThrows(ConfigurationException.class, () -> users.insert(wrong), wrong.toString());
    }
    assertThrows(InvalidUrnException.class, () -> users.insert(Map.of("_key", "a/b")));
  }

  @Test
  void insertRejectsDuplicateKey() {
    FakeTransport taken =
        new FakeTransport(
            r -> Responses.problem(412, "precondition_failed", false, Map.of("version", 5)));
    try (ThemisClient other =
        ThemisClient.builder().endpoints("http://fake").transport(taken).build()) {
      assertThrows(
          PreconditionFailedException.class,
          () -> other.collection("users").insert(Map.of("_key", "alice")));
    }
  }

  @Test
  void invalidNamesAreRefused() {
    assertThrows(InvalidUrnException.class, () -> client.collection("no such"));
    HandleOptions elsewhere = HandleOptions.DEFAULT.withNamespace("no such");
    assertThrows(ConfigurationException.class, () -> client.collection("users", elsewhere));
  }
}
