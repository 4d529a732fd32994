package dev.themisdb.client.transport;

import java.io.ByteArrayOutputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Several requests for single entities in one {@code POST /multiplex}.
 *
 * <p>The node handles each part as a request of its own, and sends each response as a frame when it
 * is ready. So the retry loop above sees the same responses and failures as without multiplexing.
 */
final class Batch {

  private static final int BYTES_MAX = 60 * 1024;
  private static final int PREFIX_BYTES_MAX = 40;

  /** The index of a part, its status, and the sizes of the headers and the body that follow. */
  private static final Pattern PREFIX =
      Pattern.compile("(\\d{1,9}) (\\d{3}) (\\d{1,9}) (\\d{1,9})");

  /** A response that is arriving. */
  private record Frame(Part part, int status, ByteBuffer head, ByteBuffer body) {}

  /** The request without its body. */
  final Request head;

  final List<Part> parts = new ArrayList<>();
  private final Map<Integer, Part> unanswered = new ConcurrentHashMap<>();
  private final StringBuilder prefix = new StringBuilder();
  private @Nullable Frame frame;
  private int size;

  Batch(Endpoint endpoint, Map<String, String> sharedHeaders) {
    Map<String, String> headers = new HashMap<>(sharedHeaders);
    headers.put("Content-Type", "application/json");
    head = new Request("POST", endpoint, "/multiplex", headers, new byte[0]);
  }

  boolean hasRoom(Part part, int partsMax) {
    return parts.size() < partsMax && size + part.encoded.length <= BYTES_MAX;
  }

  void add(Part part) {
    parts.add(part);
    size += part.encoded.length;
  }

  /** Returns the time until the latest deadline of its parts. */
  Duration timeLeft() {
    long now = System.nanoTime();
    return Duration.ofNanos(parts.stream().mapToLong(part -> part.deadline - now).max().orElse(0));
  }

  /** Frees the connection of an exchange once only withdrawn parts are left. */
  void cancelWhenAbandoned(CompletableFuture<Response> exchange) {
    var outcomes = parts.stream().map(part -> part.outcome).toArray(CompletableFuture<?>[]::new);
    var unused =
        CompletableFuture.allOf(outcomes)
            .whenComplete(
                (nothing, error) -> {
                  if (error != null) {
                    exchange.cancel(true);
                  }
                });
  }

  boolean hasWaitingParts() {
    return parts.stream().anyMatch(part -> !part.outcome.isDone());
  }

  /** A single part is sent as the request that it is. */
  boolean isAlone() {
    return parts.size() == 1;
  }

  /** Returns the request, without the parts that were withdrawn meanwhile; null if all were. */
  @Nullable Request seal() {
    if (isAlone()) {
      return parts.get(0).markSent() ? parts.get(0).request : null;
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes("{\"requests\":[".getBytes(StandardCharsets.UTF_8));
    for (Part part : parts) {
      if (part.markSent()) {
        if (!unanswered.isEmpty()) {
          body.write(',');
        }
        body.writeBytes(part.encoded);
        unanswered.put(unanswered.size(), part);
      }
    }
    if (unanswered.isEmpty()) {
      return null;
    }
    body.writeBytes("]}".getBytes(StandardCharsets.UTF_8));
    return new Request("POST", head.endpoint(), head.target(), head.headers(), body.toByteArray());
  }

  /** Takes a piece of a successful response, and completes the parts that it answers. */
  void feed(ByteBuffer piece) throws ProtocolException {
    while (piece.hasRemaining()) {
      if (frame == null) {
        frame = readPrefix(piece);
      }
      Frame current = frame;
      if (current != null && fill(current.head(), piece) && fill(current.body(), piece)) {
        frame = null;
        var headers = parseHeaders(new String(current.head().array(), StandardCharsets.ISO_8859_1));
        Response response = Response.of(current.status(), headers, current.body().array());
        current.part().outcome.complete(Optional.of(response));
      }
    }
  }

  /** Returns null if the piece ends before the prefix does. */
  private @Nullable Frame readPrefix(ByteBuffer piece) throws ProtocolException {
    while (piece.hasRemaining()) {
      char next = (char) piece.get();
      if (next == '\n' || prefix.length() > PREFIX_BYTES_MAX) {
        Matcher numbers = PREFIX.matcher(prefix.toString());
        prefix.setLength(0);
        return beginFrame(numbers);
      }
      prefix.append(next);
    }
    return null;
  }

  private Frame beginFrame(Matcher numbers) throws ProtocolException {
    if (!numbers.matches()) {
      throw malformed();
    }
    Part part = unanswered.remove(Integer.valueOf(numbers.group(1)));
    int status = Integer.parseInt(numbers.group(2));
    int headBytes = Integer.parseInt(numbers.group(3));
    int bodyBytes = Integer.parseInt(numbers.group(4));
    if (part == null || (long) headBytes + bodyBytes > Exchange.RESPONSE_BYTES_MAX) {
      throw malformed();
    }
    return new Frame(part, status, ByteBuffer.allocate(headBytes), ByteBuffer.allocate(bodyBytes));
  }

  /** Copies as much as fits, and returns whether the target is full. */
  private static boolean fill(ByteBuffer target, ByteBuffer source) {
    int length = Math.min(target.remaining(), source.remaining());
    target.put(source.slice().limit(length));
    source.position(source.position() + length);
    return !target.hasRemaining();
  }

  private static Map<String, String> parseHeaders(String text) throws ProtocolException {
    Map<String, String> headers = new HashMap<>();
    for (String field : text.lines().toList()) {
      int colon = field.indexOf(": ");
      if (colon < 0) {
        throw malformed();
      }
      headers.put(field.substring(0, colon), field.substring(colon + 2));
    }
    return headers;
  }

  private static ProtocolException malformed() {
    return new ProtocolException("the multiplexed response is malformed");
  }

  void completeRest(Optional<Response> outcome) {
    parts.forEach(part -> part.outcome.complete(outcome));
  }

  void failRest(Throwable error) {
    parts.forEach(part -> part.outcome.completeExceptionally(error));
  }
}
