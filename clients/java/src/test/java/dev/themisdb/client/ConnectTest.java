package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.generated.ReadLevel;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Request;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Targets, options and the size of the API, without a node. */
@Timeout(120)
class ConnectTest {

  private final FakeTransport transport =
      new FakeTransport(request -> Responses.json(201, Map.of("version", 5)));

  private ConnectOptions.Builder fake() {
    return ConnectOptions.builder().transport(transport);
  }

  private static Map<String, Long> signatures(Class<?> type) {
    assertEquals(Object.class, type.getSuperclass());
    assertTrue(Modifier.isFinal(type.getModifiers()));
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .collect(Collectors.groupingBy(Method::getName, Collectors.counting()));
  }

  @Test
  void theApiStaysSmall() {
    assertTrue(signatures(Database.class).size() <= 22);
    assertTrue(
        signatures(DocumentCollection.class).size()
            <= 27 + CollectionHandle.class.getMethods().length);
    assertEquals(3, Collections.max(signatures(DocumentCollection.class).values()));
    assertEquals(3, Collections.max(signatures(Admin.class).values()));
    Map<String, Long> blocking = new HashMap<>(signatures(Database.class));
    blocking.remove("transactionWithoutResult");
    assertEquals(blocking, signatures(AsyncDatabase.class));
    assertEquals(signatures(DocumentCollection.class), signatures(AsyncDocumentCollection.class));
    assertEquals(signatures(Admin.class), signatures(AsyncAdmin.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://a:1,[::1]:2/shop",
        "http://a:1/shop/, http://[::1]:2",
        "http://ida:p%40ss,@a:1,[::1]:2/shop"
      })
  void aUrlNamesHostsAndANamespace(String url) {
    try (Database db = Themis.connect(url, fake().build())) {
      assertEquals("shop", db.namespace());
      assertEquals(List.of("http://a:1", "http://[::1]:2"), db.client().endpoints());
    }
    assertEquals(List.of(), transport.requests());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "data",
        "localhost:8080",
        "ftp://ida:secret@a",
        "ida:secret@a",
        "http://ida:secret@a/b/c",
        "http://ida:secret/x@a",
        "http://ida:secret%@a",
        "http://a?password=secret",
        "http://a/one,http://b/two",
        "http://a:99999"
      })
  void anInvalidTargetIsRefusedWithoutItsPassword(String url) {
    var error =
        assertThrows(ConfigurationException.class, () -> Themis.connect(url, fake().build()));
    assertFalse(error.getMessage().contains("secret"), error::getMessage);
  }

  @Test
  void aViewSharesTheTokenAndDoesNotCloseItsDatabase() {
    AtomicInteger fetched = new AtomicInteger();
    try (Database db =
        Themis.connect(
            "http://fake", fake().token(() -> "t" + fetched.incrementAndGet()).build())) {
      try (Database view = db.withOptions(ConnectOptions.builder().namespace("other").build())) {
        view.collection("c").put("k", Map.of());
      }
      db.collection("c").put("k", Map.of());
      assertThrows(ConfigurationException.class, () -> db.withOptions(fake().build()));
    }
    assertEquals(
        List.of(true, false),
        transport.requests().stream().map(request -> request.target().contains("other")).toList());
    transport
        .requests()
        .forEach(request -> assertEquals("Bearer t1", request.headers().get("Authorization")));
  }

  @Test
  void aSearchReadsWithTheClientsConsistencyAndSession() throws IOException {
    var options = fake().consistency(Consistency.BOUNDED).maxLag(Duration.ofMillis(7));
    try (Database db = Themis.connect("http://fake", options.build())) {
      db.mergeSession("shard_001:5");
      var snapshot = SearchOptions.builder().consistency(ReadLevel.SNAPSHOT).build();
      for (SearchOptions each : List.of(SearchOptions.DEFAULT, snapshot)) {
        // The fake's response is not that of a search.
        assertThrows(TransportException.class, () -> db.collection("c").search("tea", each));
      }
    }
    List<String> sent = new ArrayList<>();
    for (Request request : transport.requests()) {
      JsonNode body = new ObjectMapper().readTree(request.body());
      String session = request.headers().get("Themis-Session");
      sent.add(body.path("consistency").asText() + " " + body.get("max_lag_ms") + " " + session);
    }
    assertEquals(List.of("bounded 7 shard_001:5", "snapshot null null"), sent);
  }

  @Test
  void misuseSendsNothing() {
    try (Database db = Themis.connect("http://fake", fake().build())) {
      var things = db.collection("things");
      Map<String, Object> operator = Map.of("$set", Map.of("n", 1));
      List<Runnable> calls =
          List.of(
              () -> things.patch("k", operator),
              () -> things.put("k", operator),
              () -> things.insert(operator),
              () -> things.putMany(List.of(operator)),
              () -> things.delete(Map.of("n", 1)),
              () -> things.delete("k", WriteOptions.ifVersion(null)),
              () -> things.get("k", ReadOptions.builder().namespace("other").build()),
              () -> things.count(Filters.lt("data", new byte[1])));
      calls.forEach(call -> assertThrows(ConfigurationException.class, call::run));
    }
    assertEquals(List.of(), transport.requests());
  }

  @Test
  void durationsThatAMapperWritesAsTextAreNotCompared() {
    Duration minute = Duration.ofMinutes(1);
    var asText =
        new SimpleModule().addSerializer(Duration.class, new ToStringSerializer(Duration.class));
    var options = fake().objectMapper(new ObjectMapper().registerModule(asText)).build();
    try (Database db = Themis.connect("http://fake", options)) {
      var jobs = db.collection("jobs");
      List<Runnable> calls =
          List.of(
              () -> jobs.deleteWhere(Filters.not(Filters.gte("took", minute))),
              () -> jobs.update("k", new Update().max("took", minute)),
              () -> jobs.update("k", new Update().pullWhere("laps", Map.of("$lt", minute))),
              () -> db.query("FOR j IN jobs FILTER j.took < @d RETURN j", Map.of("d", minute)));
      calls.forEach(call -> assertThrows(ConfigurationException.class, call::run));
    }
    assertEquals(List.of(), transport.requests());
  }

  @Test
  void closingADatabaseClosesItsViews() {
    ConnectOptions other = ConnectOptions.builder().namespace("other").build();
    Database db = Themis.connect("http://fake", fake().build());
    var things = db.withOptions(other).collection("c");
    db.close();
    assertThrows(ClientClosedException.class, () -> things.get("k"));
  }
}
