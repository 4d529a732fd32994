package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.BatchException;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.PutManyException;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.Transport;
import dev.themisdb.client.transport.TransportFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests putMany against a fake node. */
@Timeout(60)
class PutManyTest {

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Map<String, Object> REFUSED =
      Map.of(
          "code",
          "document_too_large",
          "status",
          413,
          "title",
          "",
          "detail",
          "too large",
          "retryable",
          false);

  /** Runs when a batch arrives, before its response. */
  @FunctionalInterface
  private interface Arrival {
    void of(List<JsonNode> batch) throws TransportFailure, InterruptedException;
  }

  /** Accepts batches and records their documents in response order. */
  private static final class Node implements Transport {
    final List<JsonNode> documents = Collections.synchronizedList(new ArrayList<>());
    final List<Integer> sizes = Collections.synchronizedList(new ArrayList<>());
    Predicate<JsonNode> refused = document -> false;
    boolean ordered;

    Arrival arrival = batch -> {};

    @Override
    public Response send(Request request, Duration timeout)
        throws TransportFailure, InterruptedException {
      if (request.target().equals("/topology")) {
        return Response.of(404);
      }
      List<JsonNode> batch = new ArrayList<>();
      List<Map<String, Object>> items = new ArrayList<>();
      try {
        for (JsonNode item : MAPPER.readTree(request.body()).get("items")) {
          batch.add(item);
          items.add(
              refused.test(item.get("doc"))
                  ? Map.of("urn", item.get("urn"), "error", REFUSED)
                  : Map.of("urn", item.get("urn"), "version", 1));
        }
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
      arrival.of(batch);
      documents.addAll(batch);
      sizes.add(batch.size());
      return Responses.json(
          200, Map.of("items", items), ordered ? Map.of("Themis-Ordered", "true") : Map.of());
    }

    @Override
    public void close() {}
  }

  private static long put(String mode, Node node, Iterator<?> source) {
    Iterable<Object> documents = once(source);
    RetryPolicy never = RetryPolicy.DEFAULT.withRetriesMax(0);
    if (mode.equals("sync")) {
      try (ThemisClient client =
          ThemisClient.builder().endpoints("http://fake").transport(node).retry(never).build()) {
        return client.collection("users", Object.class).putMany(documents);
      }
    }
    try (AsyncThemisClient client =
        AsyncThemisClient.builder().endpoints("http://fake").transport(node).retry(never).build()) {
      return client.collection("users", Object.class).putMany(documents).join();
    } catch (CompletionException e) {
      throw (RuntimeException) e.getCause();
    }
  }

  @SuppressWarnings("unchecked") // an iterator only produces
  private static Iterable<Object> once(Iterator<?> source) {
    return () -> (Iterator<Object>) source;
  }

  private static Stream<Map<String, Object>> users(int count) {
    return IntStream.range(0, count).mapToObj(n -> Map.of("_key", "user-" + n, "n", n));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void batchesAreSentConcurrently(String mode) {
    CountDownLatch four = new CountDownLatch(4);
    Node node = new Node();
    node.arrival =
        batch -> {
          if (node.sizes.isEmpty()) {
            return;
          }
          four.countDown();
          four.await();
        };
    assertEquals(4500, put(mode, node, users(4500).iterator()));
    assertEquals(List.of(500, 1000, 1000, 1000, 1000), node.sizes.stream().sorted().toList());
    assertTrue(node.documents.stream().noneMatch(item -> item.get("doc").has("_key")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void orderedBatchesAreSentSequentially(String mode) {
    Node node = new Node();
    node.ordered = true;
    CountDownLatch lastArrived = new CountDownLatch(1);
    node.arrival =
        batch -> {
          if (batch.size() == 1) {
            lastArrived.countDown();
          } else {
            // Gives the last batch the chance to overtake.
            var unused = lastArrived.await(100, TimeUnit.MILLISECONDS);
          }
        };
    put(mode, node, users(2001).iterator());
    assertEquals(List.of(1000, 1000, 1), node.sizes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void firstUnkeyedDocumentsPrecedeKeyedOnes(String mode) {
    Node node = new Node();
    List<Object> documents = List.of(Map.of(), Map.of("_key", "a"), Map.of(), Map.of("_key", "b"));
    assertEquals(4, put(mode, node, documents.iterator()));
    assertEquals("b", node.documents.get(3).get("name").textValue());
    assertEquals(List.of(1, 3), node.sizes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void failuresAreReportedWithReasons(String mode) {
    Node node = new Node();
    node.refused = document -> document.get("n").intValue() % 1000 == 5;
    PutManyException error =
        assertThrows(PutManyException.class, () -> put(mode, node, users(3000).iterator()));
    assertEquals(
        "3 of 3,000 documents were not written: user-5: too large; user-1005: too large;"
            + " user-2005: too large",
        error.getMessage().replace("413 document_too_large: ", ""));
    assertEquals(List.of(3L, 2997L), List.of(error.failed(), error.written()));
    assertEquals(2997, error.keys().size());
    assertEquals(
        List.of(5, 1005, 2005), error.failures().stream().map(BatchFailure::index).toList());
    assertEquals(413, ((ApiException) error.failures().get(0).error()).status());
    BatchException general = error;
    assertEquals(3000, general.asked());
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void loadingStopsWithoutResponse(String mode) {
    Node node = new Node();
    node.arrival =
        batch -> {
          throw new TransportFailure(TransportFailure.Kind.CONNECT, "refused", false);
        };
    PutManyException error =
        assertThrows(
            PutManyException.class,
            () -> put(mode, node, Stream.generate(() -> Map.of("n", 1)).iterator()));
    assertEquals(0, error.written());
    assertTrue(error.getMessage().contains("were not written, and loading stopped early"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void loadingStopsAtFailureLimit(String mode) {
    Node node = new Node();
    AtomicInteger number = new AtomicInteger();
    Stream<Object> documents =
        Stream.generate(
            () -> number.incrementAndGet() % 2 == 0 ? Map.of("n", 1) : Map.of("_key", "not/a/key"));
    PutManyException error =
        assertThrows(PutManyException.class, () -> put(mode, node, documents.iterator()));
    assertEquals(1000, error.failed());
    assertEquals(error.written(), node.documents.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void lastDuplicateWins(String mode) {
    Node node = new Node();
    node.arrival =
        batch -> {
          // If the second batch did not wait, it would be first.
          Thread.sleep(batch.size() == 1000 ? 200 : 0);
        };
    List<Map<String, Object>> documents = new ArrayList<>(users(1000).toList());
    documents.add(Map.of("_key", "user-0", "n", -1));
    assertEquals(1001, put(mode, node, documents.iterator()));
    assertEquals(-1, node.documents.get(1000).get("doc").get("n").intValue());
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void sourceErrorIsThrownAfterPendingBatches(String mode) {
    Node node = new Node();
    IllegalStateException broken = new IllegalStateException("the file ends here");
    Iterator<Map<String, Object>> documents =
        Stream.concat(
                users(2000),
                Stream.generate(
                    () -> {
                      throw broken;
                    }))
            .iterator();
    assertSame(broken, assertThrows(IllegalStateException.class, () -> put(mode, node, documents)));
    assertEquals(2000, node.documents.size());
  }

  @Test
  void interruptAbortsInFlightBatches() throws Exception {
    CountDownLatch hanging = new CountDownLatch(3);
    CountDownLatch aborted = new CountDownLatch(3);
    Node node = new Node();
    node.arrival =
        batch -> {
          if (node.sizes.isEmpty()) {
            return;
          }
          hanging.countDown();
          try {
            new CountDownLatch(1).await();
          } finally {
            aborted.countDown();
          }
        };
    AtomicReference<Boolean> flag = new AtomicReference<>();
    FutureTask<CallInterruptedException> task =
        new FutureTask<>(
            () -> {
              CallInterruptedException error =
                  assertThrows(
                      CallInterruptedException.class,
                      () -> put("sync", node, users(4000).iterator()));
              flag.set(Thread.interrupted());
              return error;
            });
    Thread thread = new Thread(task, "writing");
    thread.start();
    hanging.await();
    thread.interrupt();
    assertTrue(task.get().outcomeUnknown());
    assertEquals(true, flag.get());
    aborted.await();
  }

  @Test
  void cancelStopsReadingInput() throws Exception {
    CountDownLatch hanging = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    Node node = new Node();
    node.arrival =
        batch -> {
          hanging.countDown();
          released.await();
        };
    AtomicInteger taken = new AtomicInteger();
    try (AsyncThemisClient client =
        AsyncThemisClient.builder().endpoints("http://fake").transport(node).build()) {
      CompletableFuture<Long> done =
          client
              .collection("users", Object.class)
              .putMany(
                  once(Stream.generate(() -> Map.of("n", taken.incrementAndGet())).iterator()));
      hanging.await();
      assertTrue(done.cancel(true));
    } finally {
      released.countDown();
    }
    assertTrue(taken.get() <= 5000, taken::toString);
  }

  @Test
  void largeDocumentsMakeSmallBatches() {
    Node node = new Node();
    String text = "x".repeat(900_000);
    put("sync", node, Collections.nCopies(7, Map.of("text", text)).iterator());
    assertEquals(List.of(1, 3, 3), node.sizes.stream().sorted().toList());
  }

  @Test
  void aDocumentWithoutAKeyGetsAUuid() {
    Node node = new Node();
    UUID id = UUID.randomUUID();
    try (ThemisClient client =
        ThemisClient.builder().endpoints("http://fake").transport(node).build()) {
      var users = client.collection("users");
      assertEquals(2, users.putMany(List.of(Map.of("_key", id.toString()), Map.of("n", 1))));
      assertEquals(0, users.putMany(List.of()));
      CallOptions keyed = CallOptions.builder().idempotencyKey("mine").build();
      assertThrows(ConfigurationException.class, () -> users.putMany(List.of(), keyed));
    }
    assertEquals(id.toString(), Urn.parse(node.documents.get(0).get("urn").textValue()).uuid());
    String made = Urn.parse(node.documents.get(1).get("urn").textValue()).uuid();
    assertEquals(4, UUID.fromString(made).version());
  }

  @Test
  void batchResultDescribesFailures() {
    Node node = new Node();
    node.refused = document -> document.has("n");
    try (ThemisClient client =
        ThemisClient.builder().endpoints("http://fake").transport(node).build()) {
      var result = client.batchPut("document", "users", Map.of("alice", Map.of("n", 1)));
      assertTrue(
          result
              .toString()
              .matches("BatchResult\\[0 ok, 0 missing, 1 failed: alice: .*too large.*"),
          result.toString());
    }
  }
}
