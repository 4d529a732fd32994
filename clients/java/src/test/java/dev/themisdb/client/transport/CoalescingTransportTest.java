package dev.themisdb.client.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.themisdb.client.transport.TransportFailure.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent calls share requests, and keep their own outcomes. Each test plays the node. */
@Timeout(120)
class CoalescingTransportTest {

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String HEAD = " X\r\nThemis-Multiplex: 64\r\nConnection: close\r\n";

  private final CoalescingTransport transport =
      new CoalescingTransport(new HttpTransport(null, 4, LONG));
  private final ServerSocket node = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new ArrayList<>();

  CoalescingTransportTest() throws IOException {}

  private record Received(List<String> names, Socket socket) {
    void write(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    void respond(int status, String body) throws IOException {
      write("HTTP/1.1 " + status + HEAD + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    /** Begins a response with one frame, in chunks of one byte. */
    void answerOnly(int index) throws IOException {
      String frame = index + " 404 7 2\nETag: 7{}";
      write("HTTP/1.1 200" + HEAD + "Transfer-Encoding: chunked\r\n\r\n");
      write(frame.replaceAll("(?s).", "1\r\n$0\r\n"));
    }
  }

  private Received next() throws IOException {
    Socket socket = node.accept();
    sockets.add(socket);
    socket.setSoTimeout((int) LONG.toMillis());
    StringBuilder text = new StringBuilder();
    while (text.indexOf("\r\n\r\n") < 0) {
      text.append((char) socket.getInputStream().readNBytes(1)[0]);
    }
    Matcher length = Pattern.compile("(?i)Content-Length: (\\d+)").matcher(text);
    int size = length.find() ? Integer.parseInt(length.group(1)) : 0;
    text.append(new String(socket.getInputStream().readNBytes(size), UTF_8));
    Matcher names = Pattern.compile("/entity/(\\w+)").matcher(text);
    return new Received(names.results().map(name -> name.group(1)).toList(), socket);
  }

  private Set<List<String>> nextTwo() throws IOException {
    List<String> first = next().names();
    return Set.of(first, next().names());
  }

  private Request request(String name) {
    Endpoint endpoint = Endpoint.parse("http://127.0.0.1:" + node.getLocalPort());
    String token = name.equals("stranger") ? "other" : "usual";
    Map<String, String> headers = Map.of("X-Request-Id", name, "Authorization", token);
    return new Request("GET", endpoint, "/entity/" + name, headers, new byte[0]);
  }

  /** Makes calls before the sending thread can take any of them. */
  private List<CompletableFuture<Response>> call(String... names) {
    List<CompletableFuture<Response>> calls = new ArrayList<>();
    NodeQueue queue = transport.queueOf(request(""));
    synchronized (queue) {
      for (String name : names) {
        calls.add(transport.sendAsync(request(name), LONG));
      }
    }
    return calls;
  }

  private static TransportFailure failure(CompletableFuture<Response> call) {
    Throwable cause = assertThrows(ExecutionException.class, call::get).getCause();
    return assertInstanceOf(TransportFailure.class, cause);
  }

  @BeforeEach
  void announceAndLeaveOneCallUnanswered() throws Exception {
    node.setSoTimeout((int) LONG.toMillis());
    var first = call("first");
    next().respond(200, "");
    first.get(0).get();
    call("stuck");
    next();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    transport.close();
  }

  @Test
  void callsGoAloneIfAProxyHasNoBackendForABatch() throws Exception {
    var calls = call("a", "b");
    next().write("HTTP/1.1 503 X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    assertEquals(503, calls.get(0).get().status());
    assertEquals(503, calls.get(1).get().status());
    call("a", "b");
    assertEquals(1, next().names().size());
  }

  @Test
  void aSlowPartHoldsUpNeitherItsBatchNorLaterCalls() throws Exception {
    var calls = call("slow", "fast");
    Received batch = next();
    batch.answerOnly(1);
    Response fast = calls.get(1).get();
    assertEquals(404, fast.status());
    assertEquals("7", fast.header("etag"));
    assertEquals("{}", new String(fast.body(), UTF_8));
    call("slow", "other");
    assertEquals(List.of("slow", "other"), next().names());
    batch.socket().close();
    assertEquals(Kind.LOST, failure(calls.get(0)).kind());
    assertTrue(failure(calls.get(0)).sent());
  }

  @Test
  void aCancellationEndsOnlyItsCall() throws Exception {
    var calls = call("cancelled", "patient");
    Received batch = next();
    calls.get(0).cancel(true);
    batch.answerOnly(1);
    assertEquals(404, calls.get(1).get().status());
  }

  @Test
  void callsThatEndWhileThePoolIsFullAreNeverSent() throws Exception {
    var calls = call("a", "b", "c", "cancelled");
    Received batch = next();
    assertEquals(List.of("a", "b", "c"), batch.names());
    calls.get(3).cancel(true);
    Duration brief = Duration.ofMillis(10);
    assertFalse(failure(transport.sendAsync(request("hasty"), brief)).sent());
    assertFalse(
        assertThrows(TransportFailure.class, () -> transport.send(request("hasty"), brief)).sent());
    call("patient");
    batch.answerOnly(0);
    assertEquals(List.of("patient"), next().names());
  }

  @Test
  void thePartsOfARefusedBatchGoAloneAndSoDoLaterCalls() throws Exception {
    var calls = call("a", "b");
    next().respond(404, "");
    for (Received alone : List.of(next(), next())) {
      alone.respond(200, String.join(",", alone.names()));
    }
    assertEquals("a", new String(calls.get(0).get().body(), UTF_8));
    assertEquals("b", new String(calls.get(1).get().body(), UTF_8));
    call("c", "d");
    assertEquals(Set.of(List.of("c"), List.of("d")), nextTwo());
  }

  @Test
  void aBatchThatMayHaveBeenCarriedOutIsNotRepeated() throws Exception {
    var calls = call("a", "b");
    next().respond(504, "");
    assertEquals(504, calls.get(0).get().status());
    assertEquals(504, calls.get(1).get().status());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html>\n", "2 200 0 0\n", "0 200 9 999999999\n"})
  void aMalformedResponseFailsItsCalls(String body) throws Exception {
    var calls = call("a", "b");
    next().respond(200, body);
    calls.forEach(call -> assertTrue(failure(call).sent()));
  }

  @Test
  void onlyCallsWithTheSameCredentialsShareARequest() throws Exception {
    call("a", "stranger", "c");
    assertEquals(Set.of(List.of("a", "c"), List.of("stranger")), nextTwo());
  }

  @Test
  void queuedCallsAreSentAfterClose() throws Exception {
    var calls = call("a", "b", "c", "queued");
    Received batch = next();
    transport.close();
    assertFalse(failure(call("late").get(0)).sent());
    batch.answerOnly(0);
    next().respond(200, "");
    assertEquals(200, calls.get(3).get().status());
  }

  @Test
  void responsesAndFailuresArriveWhileTheCommonPoolIsBusy() throws Exception {
    Semaphore gate = new Semaphore(0);
    int blockers = 4 * ForkJoinPool.getCommonPoolParallelism();
    for (int i = 0; i < blockers; i++) {
      ForkJoinPool.commonPool().execute(gate::acquireUninterruptibly);
    }
    try {
      var alone = call("alone");
      next().respond(200, "");
      assertEquals(200, alone.get(0).get().status());
      var calls = call("a", "b");
      Received batch = next();
      batch.answerOnly(0);
      assertEquals(404, calls.get(0).get().status());
      batch.socket().close();
      assertEquals(Kind.LOST, failure(calls.get(1)).kind());
    } finally {
      gate.release(blockers);
    }
  }
}
