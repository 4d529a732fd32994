package dev.themisdb.client.transport;

import dev.themisdb.client.transport.TransportFailure.Kind;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The request body publisher and response body subscriber of one java.net.http request.
 *
 * <p>HttpClient calls {@link #contentLength} before each transmission, which reveals whether the
 * request may have been sent and whether it is being resent. HttpClient silently resends reads
 * (and, with {@code jdk.httpclient.enableAllMethodRetry}, all requests) when a connection closes
 * early. This class blocks that, so that only the SDK retries.
 */
final class Exchange
    implements HttpRequest.BodyPublisher,
        HttpResponse.BodyHandler<byte[]>,
        HttpResponse.BodySubscriber<byte[]> {

  static final long RESPONSE_BYTES_MAX = 256L * 1024 * 1024;

  private static final byte[] EMPTY_BODY = {};

  /** Aborts a second transmission. */
  private static final class RepeatedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RepeatedException() {
      super("the connection was closed before a response arrived", null, false, false);
    }
  }

  /** The response exceeds the size limit. */
  private static final class TooLongException extends IOException {
    private static final long serialVersionUID = 1L;

    TooLongException() {
      super("the response exceeds " + RESPONSE_BYTES_MAX + " bytes");
    }
  }

  private final Endpoint endpoint;
  private final byte[] body;
  private final @Nullable Batch batch;
  private final long deadline;
  private final boolean reused;
  private final AtomicInteger transmissions = new AtomicInteger();
  private final CompletableFuture<byte[]> received = new CompletableFuture<>();
  private final List<ByteBuffer> pieces = new ArrayList<>(1);
  private long size;
  private volatile boolean started;
  private volatile int status;
  private volatile Flow.@Nullable Subscription subscription;

  /**
   * Creates an exchange.
   *
   * @param request the request
   * @param batch gets the body of a 200 response as it arrives; null to buffer it
   * @param deadline in nanoseconds of System.nanoTime
   * @param reused whether it probably goes over a connection that was used before
   */
  Exchange(Request request, @Nullable Batch batch, long deadline, boolean reused) {
    this.batch = batch;
    this.endpoint = request.endpoint();
    this.body = request.body();
    this.deadline = deadline;
    this.reused = reused;
  }

  // Request body publisher

  @Override
  public long contentLength() {
    if (transmissions.incrementAndGet() > 1) {
      throw new RepeatedException();
    }
    return body.length;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
    HttpRequest.BodyPublishers.ofByteArray(body).subscribe(subscriber);
  }

  // Response handler and body subscriber

  @Override
  public HttpResponse.BodySubscriber<byte[]> apply(HttpResponse.ResponseInfo info) {
    started = true;
    status = info.statusCode();
    return this;
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return received;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    this.subscription = subscription;
    BodyTimeoutMonitor.add(this);
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    if (batch != null && !batch.isAlone() && status == 200) {
      try {
        for (ByteBuffer buffer : buffers) {
          batch.feed(buffer);
        }
      } catch (ProtocolException e) {
        fail(e);
      }
      return;
    }
    for (ByteBuffer buffer : buffers) {
      size += buffer.remaining();
      pieces.add(buffer);
    }
    if (size > RESPONSE_BYTES_MAX) {
      pieces.clear();
      fail(new TooLongException());
    }
  }

  @Override
  public void onError(Throwable throwable) {
    BodyTimeoutMonitor.remove(this);
    received.completeExceptionally(throwable);
  }

  @Override
  public void onComplete() {
    BodyTimeoutMonitor.remove(this);
    byte[] all = size == 0 ? EMPTY_BODY : new byte[(int) size];
    int at = 0;
    for (ByteBuffer piece : pieces) {
      int length = piece.remaining();
      piece.get(all, at, length);
      at += length;
    }
    received.complete(all);
  }

  /** Fails the exchange if its deadline has passed. */
  void expireIfLate(long now) {
    if (now - deadline >= 0) {
      fail(new HttpTimeoutException("timed out reading the response body"));
    }
  }

  private void fail(IOException error) {
    BodyTimeoutMonitor.remove(this);
    received.completeExceptionally(error);
    Flow.Subscription active = subscription;
    if (active != null) {
      active.cancel();
    }
  }

  // Outcome

  /** Whether the connection may carry another exchange after this response. */
  static boolean staysOpen(HttpResponse<?> response) {
    return response.headers().firstValue("connection").filter("close"::equalsIgnoreCase).isEmpty();
  }

  /** Translates a java.net.http exception. */
  TransportFailure failure(Throwable thrown) {
    Throwable error = thrown;
    while ((error instanceof CompletionException || error instanceof ExecutionException)
        && error.getCause() != null) {
      error = error.getCause();
    }
    boolean sent = transmissions.get() > 0;
    if (!sent || error instanceof HttpConnectTimeoutException) {
      // A connect timeout counts as a connection failure.
      String message = "cannot connect to " + endpoint.url() + ": " + describe(error);
      return new TransportFailure(Kind.CONNECT, message, false, false, error);
    }
    if (error instanceof HttpTimeoutException) {
      return new TransportFailure(
          Kind.TIMEOUT, "timed out waiting for the response", true, false, error);
    }
    if (findRepeated(error)) {
      return new TransportFailure(
          Kind.LOST, "the connection was closed before a response arrived", true, stale(), null);
    }
    if (error instanceof TooLongException
        || error instanceof ProtocolException
        || !(error instanceof IOException)) {
      return new TransportFailure(Kind.PROTOCOL, describe(error), true, false, error);
    }
    return new TransportFailure(Kind.LOST, describe(error), true, stale(), error);
  }

  private boolean stale() {
    return reused && !started;
  }

  private static boolean findRepeated(@Nullable Throwable error) {
    for (Throwable each = error; each != null; each = each.getCause()) {
      if (each instanceof RepeatedException) {
        return true;
      }
    }
    return false;
  }

  private static String describe(Throwable error) {
    for (Throwable each = error; each != null; each = each.getCause()) {
      if (each instanceof UnresolvedAddressException) {
        return "unknown host";
      }
    }
    String message = error.getMessage();
    if (message != null && !message.isBlank()) {
      return message;
    }
    return error instanceof ConnectException
        ? "refused or unreachable"
        : error.getClass().getSimpleName();
  }
}
