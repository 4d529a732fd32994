package dev.themisdb.client;

import static dev.themisdb.client.Filters.and;
import static dev.themisdb.client.Filters.eq;
import static dev.themisdb.client.Filters.gte;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.themisdb.client.errors.BadRequestException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.DuplicateKeyException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.errors.InvalidNameException;
import dev.themisdb.client.errors.SchemaViolationException;
import dev.themisdb.client.generated.ArrayMatching;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Tests typed handles, filters, updates and record schemas against a real node. */
@EnabledIf(value = "dev.themisdb.client.LiveNode#isPossible", disabledReason = "no themis-server")
class TypedCollectionLiveTest {

  record User(String _key, int age, Optional<String> phone, BigDecimal credit, List<String> tags) {}

  enum Level {
    @JsonProperty("lo")
    LOW
  }

  record Email(@JsonValue String address) {}

  record Box<T>(T value) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Varied(
      String _key,
      byte[] bytes,
      char[] chars,
      float[] vector,
      Level level,
      Email email,
      Box<Box<Integer>> box,
      OptionalLong count,
      List<@Nullable String> names,
      Map<String, Optional<UUID>> ids,
      Duration duration,
      @JsonIgnore String secret,
      @JsonFormat(shape = JsonFormat.Shape.STRING) long id,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> tags) {}

  @AutoClose private static LiveNode node;

  private final String namespace = "ns-" + UUID.randomUUID();
  @AutoClose private final ThemisClient db = configure(ThemisClient.builder()).build();
  @AutoClose private final AsyncThemisClient async = configure(AsyncThemisClient.builder()).build();
  private final DocumentCollection<User> users = db.collection("users", User.class);

  @BeforeAll
  static void start() {
    node = LiveNode.start();
  }

  private <C> ClientBuilder<C> configure(ClientBuilder<C> builder) {
    return builder.endpoints(node.endpoint()).namespace(namespace);
  }

  private static User user(int n) {
    return new User("u" + n, n, Optional.of("555"), new BigDecimal("0.10"), List.of("t" + n));
  }

  private void load(int count) {
    users.putMany(IntStream.range(0, count).mapToObj(n -> user(n)).toList());
  }

  @Test
  void pagesFollowTheCursor() {
    load(25);
    FindOptions.Builder options = FindOptions.builder().sort("-age").limit(4);
    DocumentPage<User> first = users.find(gte("age", 18), options.build());
    DocumentPage<User> second =
        async
            .collection("users", User.class)
            .find(gte("age", 18), options.after(first.nextCursor()).build())
            .join();
    assertEquals(List.of(user(24), user(23), user(22), user(21)), first);
    assertEquals(List.of(user(20), user(19), user(18)), second);
    assertNull(second.nextCursor());
    assertEquals(Set.copyOf(users.find(Map.of())), Set.copyOf(users.iterate().stream().toList()));
    assertThrows(
        ConfigurationException.class,
        () -> users.find(Map.of(), FindOptions.builder().fields("age").build()));
  }

  @Test
  void filterBuildersMatchTheServersOperators() {
    load(3);
    for (Map<String, ?> filter :
        List.of(
            and(Filters.gt("age", 0), Filters.lt("age", 2), Filters.size("tags", 1)),
            and(Filters.ne("age", 0), Filters.lte("age", 1), Filters.exists("phone", true)),
            Filters.not(Filters.or(eq("age", 0), eq("age", 2))),
            Filters.in("age", List.of(1, 7)),
            Filters.nin("age", List.of(0, 2)),
            Filters.has("tags", "t1"),
            Filters.all("tags", List.of("t1")),
            Filters.contains("_key", "1"),
            Filters.containsIgnoreCase("_key", "U1"),
            Filters.startsWith("_key", "u1"))) {
      assertEquals(List.of(user(1)), users.find(filter), filter.toString());
    }
    assertEquals(Optional.empty(), users.findOne(eq("age", 7)));
    assertThrows(ConfigurationException.class, () -> users.findOne(eq("age", Map.of("$gte", 0))));
    assertThrows(
        BadRequestException.class,
        () -> db.collection("users").findOne(eq("age", Map.of("$gte", 0))));
  }

  @Test
  void arrayMatchingAndPatternsApplyToFiltersAndPull() {
    load(3);
    Pattern pattern = Pattern.compile("^T1", Pattern.CASE_INSENSITIVE);
    Map<String, Object> filter = Filters.regex("tags", pattern);
    try (ThemisClient client = configure(ThemisClient.builder()).build()) {
      DocumentCollection<User> handle = client.collection("users", User.class);
      assertEquals(Optional.of(user(1)), handle.findOne(filter));
      assertEquals(2, handle.count(Map.of("tags", Map.of("$nin", Set.of(pattern)))));
      assertEquals(0, handle.count(Filters.matching(ArrayMatching.WHOLE, filter)));
      var listing = ChangeFeedOptions.builder().since("start").follow(false).filter(filter).build();
      try (var feed = client.changes("users", listing)) {
        assertEquals("u1", feed.iterator().next().key());
      }
      assertEquals(List.of(), handle.update("u1", new Update().pull("tags", pattern)).tags());
    }
  }

  @Test
  void formsThatWouldBeMisreadAreRefused() {
    assertThrows(
        ConfigurationException.class, () -> new Update().pull("lines", Filters.lt("n", 1)));
    assertThrows(
        ConfigurationException.class, () -> new Update().push("log", Map.of("$each", List.of(1))));
    assertThrows(
        ConfigurationException.class, () -> FindOptions.builder().sort(Map.of("a", 1, "b", -1)));
    FindOptions withoutAge = FindOptions.builder().fields(Map.of("age", 0)).build();
    assertThrows(ConfigurationException.class, () -> users.find(Map.of(), withoutAge));
  }

  @Test
  void concurrentUpdatesAreAtomicAndExact() {
    load(1);
    var handle = async.collection("users", User.class);
    Update deposit = new Update().inc("age", 1).inc("credit", new BigDecimal("0.10"));
    IntStream.range(0, 10)
        .mapToObj(n -> handle.update("u0", deposit))
        .toList()
        .forEach(CompletableFuture::join);
    assertEquals(
        new User("u0", 10, Optional.empty(), new BigDecimal("1.10"), List.of("t0", "new")),
        users.update("u0", new Update().set("phone", null).push("tags", "new")));
    assertTrue(db.get("document", "users", "u0").orElseThrow().get("phone").isNull());
  }

  @Test
  @SuppressWarnings("deprecation") // the replacement needs a newer Jackson
  void nullConditionsSurviveMapperThatOmitsNulls() {
    load(1);
    ObjectMapper mapper =
        new ObjectMapper().setSerializationInclusion(JsonInclude.Include.NON_NULL);
    try (ThemisClient custom = configure(ThemisClient.builder()).objectMapper(mapper).build()) {
      assertEquals(0, custom.collection("users").deleteWhere(and(eq("age", 0), eq("phone", null))));
    }
  }

  @Test
  void transactionSeesItsOwnUpdates() {
    load(3);
    try (DatabaseTransaction tx = db.transaction()) {
      var inside = tx.collection("users", User.class);
      assertEquals(user(2), inside.get(Key.of("u2").uuid()).orElseThrow());
      inside.insert(user(9));
      User updated = inside.update("u9", new Update().set("credit", new BigDecimal("0.0001")));
      assertEquals(updated, inside.get("u9").orElseThrow());
      assertEquals(2, inside.deleteWhere(Filters.lt("age", 2)));
      assertEquals(2, inside.count());
      assertEquals(3, users.count());
      tx.commit();
    }
    assertEquals("0.0001", users.get("u9").orElseThrow().credit().toString());
    assertEquals(
        Optional.of(user(2)),
        db.runTransaction(
            tx -> tx.collection("users", User.class).get("u2"), TransactionOptions.READ_ONLY));
  }

  @Test
  void unobservedWriteFailureAbortsAsyncTransaction() {
    load(1);
    List<Function<AsyncDocumentCollection<User>, CompletableFuture<?>>> dropped =
        List.of(
            inside -> inside.insert(user(0)),
            inside -> inside.insert(user(0)).thenApply(DocumentWrite::key),
            inside -> inside.insert(user(0)).orTimeout(1, TimeUnit.MINUTES),
            inside -> inside.get("u0").thenCompose(found -> inside.insert(user(0))));
    for (var write : dropped) {
      var error = assertThrows(CompletionException.class, () -> commitAfter(write));
      assertInstanceOf(DuplicateKeyException.class, error.getCause());
      assertFalse(users.get("u1").isPresent());
    }
    commitAfter(
        inside -> inside.insert(user(0)).thenApply(DocumentWrite::key).exceptionally(error -> ""));
    assertTrue(users.get("u1").isPresent());
  }

  private void commitAfter(Function<AsyncDocumentCollection<User>, CompletableFuture<?>> write) {
    async
        .runTransaction(
            tx -> {
              var inside = tx.collection("users", User.class);
              // The document is cached first, so the write has failed by the time of the commit.
              return inside
                  .get("u0")
                  .thenCompose(
                      cached -> {
                        var unused = write.apply(inside);
                        return inside.put("u1", user(1));
                      });
            })
        .join();
  }

  @Test
  void fetchedRecordCanBeStoredUnderAnotherKey() {
    User fetched = users.get(users.insert(user(1)).key()).orElseThrow();
    users.put("a", fetched);
    db.batchPut("document", "users", Map.of("b", fetched));
    db.put("document", "users", "c", fetched);
    db.runTransaction(
        tx -> {
          tx.collection(users).put("d", fetched);
          return true;
        });
    assertEquals(
        Set.of(fetched._key(), "a", "b", "c", "d"),
        Set.copyOf(users.iterate().stream().map(User::_key).toList()));
  }

  @Test
  void renameTruncateAndSequences() {
    load(2);
    db.renameCollection("users", "people");
    var people = db.collection("people", User.class);
    assertEquals(List.of(0L, 2L), List.of(users.count(), people.count()));
    db.truncateCollection("people");
    assertEquals(
        "1",
        people
            .update(db.nextValue("people"), new Update().inc("age", 1), UpdateOptions.UPSERT)
            ._key());
    assertEquals(1, people.count());
  }

  @Test
  void anyPrimaryKeyValueFindsItsRow() {
    var invoices = db.collection("invoices");
    db.createCollection("invoices", "relational");
    db.setSchema(
        "invoices",
        JsonNodeFactory.instance.objectNode(),
        SetSchemaOptions.builder().primaryKey(List.of("number")).build());
    invoices.insert(Map.of("number", "2026/42"));
    invoices.putMany(List.of(Map.of("number", 41), Map.of("number", "..")));
    assertTrue(invoices.get(41).isPresent());
    assertTrue(db.collection("invoices").get("2026/42").isPresent());
    assertTrue(db.exists("relational", "invoices", "2026/42"));
    assertEquals(
        3,
        invoices.getMany(List.of(41, "..", "2026/42")).stream()
            .filter(Optional::isPresent)
            .count());
    assertEquals(1, invoices.update("..", new Update().inc("n", 1)).get("n"));
    assertTrue(db.runTransaction(tx -> tx.collection("invoices").get("2026/42")).isPresent());
    assertThrows(InvalidNameException.class, () -> users.get("2026/42"));
  }

  @Test
  void recordSchemaAcceptsWhatTheMapperWrites() {
    var things = db.collection("things");
    db.createCollection("things", "document");
    db.setSchema("things", RecordSchema.of(Varied.class));
    db.insert(
        "document",
        "things",
        new Varied(
            "a",
            new byte[] {1},
            new char[] {'c'},
            new float[] {1},
            Level.LOW,
            new Email("a@b"),
            new Box<>(new Box<>(1)),
            OptionalLong.empty(),
            Arrays.asList("x", null),
            Map.of("x", Optional.empty()),
            Duration.ZERO,
            "secret",
            7,
            Set.of()));
    for (Map<String, ?> wrong :
        List.<Map<String, ?>>of(
            Map.of("bytes", 1),
            Map.of("level", "LOW"),
            Map.of("names", List.of(1)),
            Map.of("vector", "x"),
            Map.of("box", new Box<>(new Box<>("x"))))) {
      assertThrows(
          SchemaViolationException.class, () -> things.patch("a", wrong), wrong.toString());
    }
  }

  record Seat(String _key, String _id, int row) {
    Seat inRow(int other) {
      return new Seat(_key, _id, other);
    }
  }

  private List<Integer> rows() {
    return List.copyOf(db.query("FOR s IN seats SORT s.row RETURN s.row", Integer.class));
  }

  @Test
  void aFetchedObjectKeepsItsKey() {
    db.put("document", "seats", "a", Map.of("row", 0));
    Seat seat = db.get("document", "seats", "a", Seat.class).orElseThrow();
    assertEquals(new Seat("a", "seats/a", 0), seat);
    var seats = db.collection("seats", Seat.class);
    assertThrows(DuplicateKeyException.class, () -> db.insert("document", "seats", seat.inRow(1)));
    assertThrows(DuplicateKeyException.class, () -> seats.insert(seat));
    assertThrows(
        DuplicateKeyException.class,
        () -> db.runTransaction(tx -> tx.collection(seats).insert(seat)));
    seats.putMany(List.of(seat.inRow(2)));
    assertEquals(List.of(2), rows());
    assertEquals("a", db.insert("document", "archive", seat));
  }

  @Test
  void aQueryRowThatWouldChangeIsRefused() {
    assertThrows(EncodingException.class, () -> db.query("RETURN {row: null}", Seat.class));
    assertThrows(EncodingException.class, () -> db.query("RETURN {row: 1.9}", Seat.class));
  }

  record Leg(@JsonProperty("gate_number") int gate) {}

  record Trip(
      @JsonProperty("_key") String id,
      @JsonProperty("paid_at") Integer paid,
      @JsonProperty("all_legs") List<Leg> legs) {}

  @Test
  void javaNamesAddressTheStoredNames() {
    DocumentCollection<Trip> trips = db.collection("trips", Trip.class);
    trips.putMany(
        List.of(
            new Trip("a", 1, List.of(new Leg(4))),
            new Trip("b", 0, List.of()),
            new Trip("c", 3, List.of())));
    trips.patch("b", Map.of("paid", 2));
    trips.update("c", new Update().unset("paid"));
    assertEquals(
        1,
        trips.updateWhere(
            Map.of("legs", Map.of("$elemMatch", Map.of("gate", 4))),
            new Update().inc("legs.0.gate", 1)));
    assertEquals(1, trips.deleteWhere(Filters.eq("paid", null)));
    assertEquals(
        List.of(new Trip("b", 2, List.of()), new Trip("a", 1, List.of(new Leg(5)))),
        trips.find(
            Filters.gt("paid_at", 0),
            FindOptions.builder().sort("-paid").fields("paid", "legs").build()));
    assertEquals(1, trips.count(Filters.eq("id", "a")));
  }

  record Event(tools.jackson.databind.JsonNode body) {}

  @Test
  void treesOfJackson3AreWrittenAndReadAsTheirJson() {
    var tree = new tools.jackson.databind.ObjectMapper().createObjectNode();
    tree.put("exact", new BigDecimal("1.000000000000000000010")).putNull("none");
    tree.putArray("list").add(true).add("text").add(2).addNull().addObject();
    var events = db.collection("events");
    db.put("document", "events", "a", tree);
    assertEquals(tree.toString(), db.get("document", "events", "a").orElseThrow().toString());
    assertEquals(tree, db.get("document", "events", "a", tree.getClass()).orElseThrow());
    ObjectMapper own = new ObjectMapper().setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);
    try (ThemisClient custom = configure(ThemisClient.builder()).objectMapper(own).build()) {
      custom.collection("events", Event.class).put("b", new Event(tree));
    }
    assertEquals(new Event(tree), db.collection("events", Event.class).get("b").orElseThrow());
    var list = tree.get("list");
    assertEquals(list, db.query("RETURN @list", list.getClass(), Map.of("list", list)).get(0));
    assertEquals(1, events.count(Filters.eq("list", list)));
    assertThrows(
        EncodingException.class,
        () -> db.put("document", "events", "c", tree.put("n", Double.NaN)));
  }
}
