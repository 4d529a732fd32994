package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.errors.UnavailableException;
import dev.themisdb.client.testing.Responses;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.TransportFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches of several requests. */
@Timeout(60)
class BatchTest {

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final RetryPolicy QUICK =
      RetryPolicy.DEFAULT.withBackoff(Duration.ofMillis(1), Duration.ofMillis(2));
  private static final Map<String, Object> FULL =
      Map.of(
          "code",
          "batch_response_limit",
          "status",
          413,
          "title",
          "",
          "detail",
          "",
          "retryable",
          true);

  private static ClientBuilder<ThemisClient> builder(Nodes nodes) {
    return ThemisClient.builder().endpoints(Nodes.url(0)).transport(nodes).retry(QUICK);
  }

  private static List<PutEntry> empty(List<String> uuids) {
    return uuids.stream().map(uuid -> PutEntry.of(uuid, Map.of())).toList();
  }

  /** Returns the first {@code limit} entities, and a response-limit error for the rest. */
  private static Response found(Request request, int limit) {
    List<Map<String, Object>> items = new ArrayList<>();
    try {
      for (JsonNode urn : MAPPER.readTree(request.body()).get("urns")) {
        items.add(
            items.size() < limit
                ? Map.of("urn", urn, "version", 1, "doc", Map.of())
                : Map.of("urn", urn, "error", FULL));
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    return Responses.json(200, Map.of("items", items));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void failedBatchReportsUnknownOutcome(String mode) {
    AtomicInteger requests = new AtomicInteger();
    Nodes nodes =
        new Nodes(
            request -> {
              int number = requests.incrementAndGet();
              if (number == 1) {
                return Responses.problem(413, "too_many_items", false);
              }
              boolean sent = number == 3;
              throw new TransportFailure(
                  sent ? TransportFailure.Kind.LOST : TransportFailure.Kind.CONNECT, "no", sent);
            });
    List<PutEntry> entries = empty(Nodes.uuidsAt(0, 1, 2));
    TransportException error =
        assertThrows(TransportException.class, () -> put(mode, nodes, entries));
    assertTrue(error.outcomeUnknown(), error.getMessage());
  }

  private static void put(String mode, Nodes nodes, List<PutEntry> entries) {
    RetryPolicy never = QUICK.withRetriesMax(0);
    if (mode.equals("sync")) {
      try (ThemisClient client = builder(nodes).retry(never).build()) {
        client.batchPut("document", "things", entries);
      }
      return;
    }
    try (AsyncThemisClient client =
        AsyncThemisClient.builder().endpoints(Nodes.url(0)).transport(nodes).retry(never).build()) {
      client.batchPut("document", "things", entries).join();
    } catch (CompletionException e) {
      throw (RuntimeException) e.getCause();
    }
  }

  @Test
  void partialReadKeepsSuccessfulItems() {
    List<Request> received = new ArrayList<>();
    Nodes nodes =
        new Nodes(
            request -> {
              received.add(request);
              return received.size() == 1
                  ? found(request, 2)
                  : Responses.problem(503, "no_leader", true);
            });
    List<String> uuids = Nodes.uuidsAt(0, 0, 0, 0, 0);
    try (ThemisClient client = builder(nodes).build()) {
      BatchGetResult result = client.batchGet("document", "things", uuids, ReadOptions.eventual());
      assertEquals(
          uuids.subList(0, 2), result.ok().stream().map(entity -> entity.urn().uuid()).toList());
      assertEquals(3, result.failed().size());
      assertThrows(UnavailableException.class, () -> result.get(2));
    }
  }

  @Test
  void stalledBatchDoesNotBlockAnother() throws Exception {
    CountDownLatch hanging = new CountDownLatch(2);
    CountDownLatch released = new CountDownLatch(1);
    Nodes nodes =
        new Nodes(
            request -> {
              if (List.of(Nodes.url(0), Nodes.url(1)).contains(request.endpoint().url())) {
                hanging.countDown();
                released.await();
              }
              return found(request, 1);
            });
    try (ThemisClient client = builder(nodes).parallel(2).build()) {
      Future<BatchGetResult> slow = reading(client, Nodes.uuidsAt(0, 1));
      hanging.await();
      BatchGetResult quick = reading(client, Nodes.uuidsAt(2, 3)).get(20, TimeUnit.SECONDS);
      assertEquals(2, quick.ok().size());
      assertFalse(slow.isDone());
      released.countDown();
      assertEquals(2, slow.get().ok().size());
    } finally {
      released.countDown();
    }
  }

  private static Future<BatchGetResult> reading(ThemisClient client, List<String> uuids) {
    FutureTask<BatchGetResult> task =
        new FutureTask<>(
            () -> client.batchGet("document", "things", uuids, ReadOptions.eventual()));
    new Thread(task, "reading").start();
    return task;
  }

  @Test
  void interruptAbortsInFlightRequests() throws Exception {
    CountDownLatch hanging = new CountDownLatch(1);
    CountDownLatch aborted = new CountDownLatch(1);
    Nodes nodes =
        new Nodes(
            request -> {
              hanging.countDown();
              try {
                new CountDownLatch(1).await();
              } finally {
                aborted.countDown();
              }
              throw new IllegalStateException("interrupted before");
            });
    AtomicReference<Boolean> flag = new AtomicReference<>();
    try (ThemisClient client = builder(nodes).parallel(2).build()) {
      FutureTask<CallInterruptedException> task =
          new FutureTask<>(
              () -> {
                List<PutEntry> entries = empty(Nodes.uuidsAt(0, 1, 2, 3));
                CallInterruptedException error =
                    assertThrows(
                        CallInterruptedException.class,
                        () -> client.batchPut("document", "things", entries));
                flag.set(Thread.interrupted());
                return error;
              });
      Thread thread = new Thread(task, "writing");
      thread.start();
      hanging.await();
      thread.interrupt();
      assertTrue(task.get().outcomeUnknown());
      aborted.await();
    }
    assertEquals(true, flag.get());
    assertEquals(1, nodes.requests.size());
  }
}
