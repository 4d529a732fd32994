package dev.themisdb.client.transport;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One call's request in a {@link Batch}. */
final class Part {

  static final int BYTES_MAX = 8 * 1024;

  // All other headers are those of the HTTP request, so only calls that agree on them share one.
  private static final Set<String> OWN_HEADERS =
      Set.of(
          "Content-Type",
          "Idempotency-Key",
          "If-Match",
          "If-None-Match",
          "Themis-Act-As",
          "Themis-Placement",
          "Themis-Session",
          "Themis-Writer-Schema",
          "X-Request-Id");

  final Request request;
  final Map<String, String> sharedHeaders;
  final byte[] encoded;

  /** In nanoseconds of System.nanoTime. */
  final long deadline;

  /**
   * Empty if the request was not carried out, and must be sent alone. The caller withdraws the part
   * by completing this itself.
   */
  final CompletableFuture<Optional<Response>> outcome = new CompletableFuture<>();

  private boolean isSent;

  private Part(Request request, Map<String, String> sharedHeaders, byte[] encoded, long deadline) {
    // The call modifies its headers on its next attempt.
    Map<String, String> headers = Map.copyOf(request.headers());
    this.request =
        new Request(
            request.method(), request.endpoint(), request.target(), headers, request.body());
    this.sharedHeaders = sharedHeaders;
    this.encoded = encoded;
    this.deadline = deadline;
  }

  /** Encodes a request; returns null if it must go alone. */
  static @Nullable Part of(Request request, long deadline) {
    String body;
    try {
      body = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(request.body())).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
    Map<String, String> shared = new HashMap<>();
    StringJoiner own = new StringJoiner(",", "{", "}");
    for (Map.Entry<String, String> header : request.headers().entrySet()) {
      if (OWN_HEADERS.contains(header.getKey())) {
        own.add(member(header.getKey(), header.getValue()));
      } else {
        shared.put(header.getKey(), header.getValue());
      }
    }
    byte[] encoded =
        new StringJoiner(",", "{", "}")
            .add(member("method", request.method()))
            .add(member("target", request.target()))
            .add("\"headers\":" + own)
            .add(member("body", body))
            .toString()
            .getBytes(StandardCharsets.UTF_8);
    return encoded.length > BYTES_MAX ? null : new Part(request, shared, encoded, deadline);
  }

  private static String member(String name, String value) {
    char[] quoted = JsonStringEncoder.getInstance().quoteAsString(value);
    return "\"" + name + "\":\"" + new String(quoted) + "\"";
  }

  /** Returns false if the part was withdrawn, and must not be sent. */
  synchronized boolean markSent() {
    isSent = !outcome.isDone();
    return isSent;
  }

  /** Returns the failure of a part that was withdrawn at its deadline. */
  synchronized TransportFailure timeout() {
    String message = "timed out waiting for " + (isSent ? "the response" : "a free connection");
    return new TransportFailure(TransportFailure.Kind.TIMEOUT, message, isSent);
  }
}
