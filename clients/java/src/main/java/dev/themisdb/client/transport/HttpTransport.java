package dev.themisdb.client.transport;

import dev.themisdb.client.core.ActiveCalls;
import dev.themisdb.client.core.BlockingTasks;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.transport.TransportFailure.Kind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The default transport: java.net.http with HTTP/1.1 and no automatic retries.
 *
 * <p>At most {@code poolSize} pooled connections per node are in use at once; further requests
 * queue within their timeout. Long polls are exempt. Redirects, proxies and cookies are disabled.
 *
 * <p>A closed transport rejects new requests and completes the others. Its connections are then
 * released immediately on Java 21 and later, and by garbage collection on earlier versions.
 */
public final class HttpTransport implements Transport {

  private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);

  private final @Nullable SSLContext sslContext;
  private final int poolSize;
  private final Duration connectTimeout;
  private final ConcurrentHashMap<Endpoint, ConnectionLimiter> limiters = new ConcurrentHashMap<>();
  private @Nullable HttpClient plainClient;
  private @Nullable HttpClient tlsClient;
  private final ActiveCalls calls = new ActiveCalls();

  /**
   * Creates a transport.
   *
   * @param tls the TLS options, or null for the system trust store
   * @param poolSize the maximum number of connections per node
   * @param connectTimeout the timeout of a connection attempt
   * @throws ConfigurationException if an argument is invalid
   */
  public HttpTransport(@Nullable TlsOptions tls, int poolSize, Duration connectTimeout) {
    if (poolSize < 1) {
      throw new ConfigurationException("poolSize must be at least 1, got " + poolSize);
    }
    if (connectTimeout.isNegative() || connectTimeout.isZero()) {
      throw new ConfigurationException(
          "connectTimeout must be positive, got " + connectTimeout.toMillis() + " ms");
    }
    this.sslContext = tls == null ? null : PemFiles.context(tls);
    this.poolSize = poolSize;
    this.connectTimeout = connectTimeout;
  }

  @Override
  public Response send(Request request, Duration timeout)
      throws TransportFailure, InterruptedException {
    if (!calls.enter()) {
      throw closedFailure();
    }
    try {
      return dispatch(request, timeout);
    } finally {
      calls.leave();
    }
  }

  private Response dispatch(Request request, Duration timeout)
      throws TransportFailure, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    ConnectionLimiter limiter = limiter(request.endpoint());
    if (!bypassesPool(request) && !limiter.acquire(timeout.toNanos())) {
      throw poolTimeout(request);
    }
    Exchange exchange = new Exchange(request, null, deadline, limiter.takeIdle());
    try {
      HttpResponse<byte[]> response =
          client(request.endpoint()).send(buildRequest(request, exchange, deadline), exchange);
      return toResponse(limiter, response);
    } catch (IOException | RuntimeException e) {
      throw toFailure(limiter, exchange, e);
    } finally {
      release(limiter, request);
    }
  }

  @Override
  public CompletableFuture<Response> sendAsync(Request request, Duration timeout) {
    return sendAsync(request, timeout, null);
  }

  /** A batch supplies the body once the pool has room, and is fed the response as it arrives. */
  CompletableFuture<Response> sendAsync(Request request, Duration timeout, @Nullable Batch batch) {
    long deadline = System.nanoTime() + timeout.toNanos();
    CompletableFuture<Response> result = new CompletableFuture<>();
    if (!calls.enter()) {
      return CompletableFuture.failedFuture(closedFailure());
    }
    var unusedEnd = result.whenComplete((response, error) -> calls.leave());
    ConnectionLimiter limiter = limiter(request.endpoint());
    CompletableFuture<Boolean> permit = bypassesPool(request) ? null : limiter.acquire();
    if (permit == null) {
      begin(request, batch, deadline, limiter, result);
      return result;
    }
    var unused = result.whenComplete((response, error) -> limiter.abandonIfWaiting(permit));
    var unused2 =
        permit
            .orTimeout(Math.max(timeout.toNanos(), 0), TimeUnit.NANOSECONDS)
            .whenComplete(
                (granted, error) -> {
                  if (error == null) {
                    begin(request, batch, deadline, limiter, result);
                  } else if (error instanceof TimeoutException) {
                    limiter.forget(permit);
                    // Leave the JVM's shared timer thread.
                    BlockingTasks.THREADS.execute(
                        () -> result.completeExceptionally(poolTimeout(request)));
                  }
                });
    return result;
  }

  /** Sends a request with an acquired permit, and releases the permit on completion. */
  private void begin(
      Request request,
      @Nullable Batch batch,
      long deadline,
      ConnectionLimiter limiter,
      CompletableFuture<Response> result) {
    Request whole = batch == null ? request : batch.seal();
    if (result.isDone() || whole == null) {
      release(limiter, request);
      result.cancel(false);
      return;
    }
    Exchange exchange = new Exchange(whole, batch, deadline, limiter.takeIdle());
    CompletableFuture<HttpResponse<byte[]>> sent;
    try {
      sent = start(whole, exchange, deadline);
    } catch (RuntimeException e) {
      release(limiter, request);
      result.completeExceptionally(e);
      return;
    }
    var unused =
        sent.whenComplete(
            (response, error) -> {
              TransportFailure failure = error == null ? null : toFailure(limiter, exchange, error);
              release(limiter, request);
              if (failure == null) {
                result.complete(toResponse(limiter, response));
              } else {
                result.completeExceptionally(failure);
              }
            });
    var unused2 =
        result.whenComplete(
            (response, error) -> {
              if (!sent.isDone()) {
                sent.cancel(true);
              }
            });
  }

  /**
   * HttpClient.sendAsync completes on the common pool, which the application may keep busy. So each
   * connection in use has a thread.
   */
  private CompletableFuture<HttpResponse<byte[]>> start(
      Request request, Exchange exchange, long deadline) {
    HttpClient client = client(request.endpoint());
    HttpRequest built = buildRequest(request, exchange, deadline);
    return BlockingTasks.start(
        () -> {
          try {
            return client.send(built, exchange);
          } catch (IOException e) {
            // HttpClient.send wraps the failure, which hides its class.
            throw e.getCause() instanceof Exception cause ? cause : e;
          }
        });
  }

  int poolSize() {
    return poolSize;
  }

  // A long poll idles for seconds, so holding a permit would stall other requests.
  // A liveness probe must get through while long statements hold all permits.
  private static boolean bypassesPool(Request request) {
    return request.target().contains("wait_ms=") || request.target().equals("/health/live");
  }

  private static void release(ConnectionLimiter limiter, Request request) {
    if (!bypassesPool(request)) {
      limiter.release();
    }
  }

  private static Response toResponse(ConnectionLimiter limiter, HttpResponse<byte[]> response) {
    if (Exchange.staysOpen(response)) {
      limiter.addIdle();
    }
    return Response.received(response.statusCode(), response.headers().map(), response.body());
  }

  private static TransportFailure toFailure(
      ConnectionLimiter limiter, Exchange exchange, Throwable error) {
    if (error instanceof ConfigurationException e) {
      throw e;
    }
    TransportFailure failure = exchange.failure(error);
    if (failure.reused()) {
      limiter.forgetIdle();
    }
    return failure;
  }

  private static TransportFailure poolTimeout(Request request) {
    String message = "timed out waiting for a free connection to " + request.endpoint().url();
    return new TransportFailure(Kind.TIMEOUT, message, false);
  }

  private static HttpRequest buildRequest(Request request, Exchange exchange, long deadline) {
    Duration left = Duration.ofNanos(deadline - System.nanoTime());
    try {
      HttpRequest.Builder builder =
          HttpRequest.newBuilder(URI.create(request.url()))
              .method(request.method(), exchange)
              .timeout(left.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : left);
      request.headers().forEach(builder::setHeader);
      return builder.build();
    } catch (IllegalArgumentException e) {
      // The message of the JDK quotes the value, which may be a secret.
      throw new ConfigurationException(
          "a request header has an invalid or restricted name or value");
    }
  }

  static TransportFailure closedFailure() {
    return new TransportFailure(Kind.CONNECT, "the transport is closed", false);
  }

  private ConnectionLimiter limiter(Endpoint endpoint) {
    ConnectionLimiter known = limiters.get(endpoint);
    return known != null
        ? known
        : limiters.computeIfAbsent(endpoint, each -> new ConnectionLimiter(poolSize));
  }

  private synchronized HttpClient client(Endpoint endpoint) {
    HttpClient client = endpoint.secure() ? tlsClient : plainClient;
    if (client == null) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .followRedirects(HttpClient.Redirect.NEVER)
              .proxy(HttpClient.Builder.NO_PROXY)
              .connectTimeout(connectTimeout);
      if (endpoint.secure()) {
        if (sslContext != null) {
          builder.sslContext(sslContext);
        }
        tlsClient = client = builder.build();
      } else {
        // Plaintext responses are cheaper to handle on the selector thread than to hand off. TLS is
        // not.
        Executor direct = Runnable::run;
        plainClient = client = builder.executor(direct).build();
      }
    }
    return client;
  }

  @Override
  public void close() {
    var unused = calls.close().thenRun(this::shutDown);
  }

  private void shutDown() {
    HttpClient plain;
    HttpClient tls;
    synchronized (this) {
      plain = plainClient;
      tls = tlsClient;
      plainClient = null;
      tlsClient = null;
    }
    ClientShutdown.shutdown(plain);
    ClientShutdown.shutdown(tls);
  }

  @Override
  public String toString() {
    return "HttpTransport[" + poolSize + " connections per node]";
  }
}
