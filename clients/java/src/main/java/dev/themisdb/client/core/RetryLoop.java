package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.CallException;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.TimeoutException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.hooks.RequestEnd;
import dev.themisdb.client.hooks.RequestRetry;
import dev.themisdb.client.hooks.RequestStart;
import dev.themisdb.client.transport.Endpoint;
import dev.themisdb.client.transport.Request;
import dev.themisdb.client.transport.Response;
import dev.themisdb.client.transport.TransportFailure;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one logical call with retries, backoff, redirects and a deadline. Shared by both clients;
 * performs no I/O.
 *
 * <pre>
 * attempt
 *   ├─ no topology yet?      LoadTopology
 *   ├─ replica read?         add the session header
 *   ├─ choose a node         router.choose: leader, near replica, or any live node
 *   ├─ Send ───────────────▶ Response ──▶ expected? return it
 *   │                         421: redirect to the owner      401: renew the token once
 *   │                         retryable: wait (full jitter, Retry-After), budget, deadline, retry
 *   └─ TransportFailure      open the circuit; retry if repeatable
 * </pre>
 *
 * <p>A request is <em>repeatable</em> if it only reads, has an idempotency key, cannot have reached
 * the server, or failed with a retryable error. Other failures are reported with {@code
 * outcomeUnknown}.
 *
 * <p>Every response is passed to {@link ResponseObserver}.
 */
final class RetryLoop {

  static final long TOPOLOGY_TIMEOUT_NANOS = 5_000_000_000L;

  private static final int REDIRECTS_MAX = 3;
  private static final long TIMER_RESOLUTION_NANOS = 10_000_000L;
  private static final List<String> RESERVED_HEADERS =
      List.of("authorization", "connection", "content-length", "host", "transfer-encoding");
  // Statuses that a proxy may return without a problem document.
  private static final Set<Integer> GATEWAY_STATUSES = Set.of(429, 502, 503, 504);
  private static final String SHUTTING_DOWN = "shutting_down";
  // The code assumed for a bare 503 response to HEAD.
  private static final String SESSION_NOT_REACHED = "session_not_reached";
  // Errors specific to one node; another node may succeed immediately.
  private static final Set<String> NODE_ERRORS =
      Set.of(
          SHUTTING_DOWN,
          "not_ready",
          "node_unreachable",
          "stale_epoch",
          "lag_exceeded",
          SESSION_NOT_REACHED);
  // The replica is too far behind, so retry on the leader.
  private static final Set<String> LAG_ERRORS = Set.of("lag_exceeded", SESSION_NOT_REACHED);
  // Errors that suggest the cached leaders are stale.
  private static final Set<String> LEADER_CHANGE_ERRORS =
      Set.of(SHUTTING_DOWN, "no_leader", "node_unreachable", "stale_epoch");

  private final Core core;
  private final Call call;
  private final long deadline;
  private final RetryLimiter limiter;
  private final String requestId = Core.newId();
  // Case-insensitive, so that hooks cannot duplicate the SDK's headers.
  private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Set<Endpoint> tried = new HashSet<>();
  private String target;
  private byte[] body;
  private boolean anyReplica;
  private @Nullable Long keyHash;
  private int attempts;
  private long attemptStartedAt;
  private int redirects;
  private @Nullable Integer status;
  private @Nullable Endpoint endpoint;
  private @Nullable Endpoint redirect;
  private @Nullable Endpoint avoid;
  private boolean outcomeUnknown;
  private boolean tokenRenewed;
  private boolean staleRetried;
  private @Nullable CallException lastError;

  private RetryLoop(Core core, Call call, long startedAt) {
    this.core = core;
    this.call = call;
    this.limiter = new RetryLimiter(core, call.operation, call.retriesMax);
    this.target = call.target;
    this.body = call.body;
    this.anyReplica = call.anyReplica;
    this.tokenRenewed = call.anonymous;
    this.outcomeUnknown = call.continuesWrite;
    this.deadline =
        core.cappedDeadline(
            (call.startedAt == null ? startedAt : call.startedAt) + call.timeoutNanos);
  }

  /** Runs a call, yielding an expected response or throwing CallException. */
  static Step<CallResult> perform(Core core, Call call) {
    core.options.freshness().checkOperation(call.operation.operationId());
    long startedAt = core.clock.getAsLong();
    RetryLoop loop = new RetryLoop(core, call, startedAt);
    core.budget.earn();
    if (core.hooks.isEmpty()) {
      loop.fillHeaders();
      return loop.attempt();
    }
    return Step.observed(
        () -> {
          loop.notifyStart();
          loop.fillHeaders();
          return loop.attempt();
        },
        error -> loop.notifyEnd(error, core.clock.getAsLong() - startedAt));
  }

  private void fillHeaders() {
    // Hooks cannot override these headers.
    headers.keySet().removeAll(RESERVED_HEADERS);
    headers.putAll(core.headers);
    headers.putAll(call.headers);
    headers.put("X-Request-Id", requestId);
    if (core.acting != null) {
      headers.remove(Acting.HEADER); // the map would keep a hook's spelling of the name
      headers.put(Acting.HEADER, core.acting);
    }
  }

  private Step<CallResult> attempt() {
    if (call.anonymous) {
      return choose();
    }
    if (core.hasTokenProvider && core.root.token == null) {
      // Fetch the token first, so that a hung provider cannot block the shared topology load.
      return fetchToken(null, this::route);
    }
    PasswordLogin login = core.options.login();
    return login != null && login.claimRenewal(core.clock.getAsLong()) ? renewEarly() : route();
  }

  /**
   * Renews a session that is about to expire. If that fails, the call continues with the old one.
   */
  private Step<CallResult> renewEarly() {
    return Step.await(
        new Effect.FetchToken(core.root.token, remaining() / 2),
        (fetched, failure) -> {
          throwIfAborted(failure);
          if (failure != null) {
            HookList.LOGGER.log(
                System.Logger.Level.WARNING, "the session could not be renewed: " + failure);
          }
          return route();
        });
  }

  private Step<CallResult> route() {
    // A refused topology is loaded again, so that the client works as soon as the cluster is
    // upgraded.
    boolean wasRefused = core.router.refusal() != null;
    if (call.endpoint == null && (wasRefused || core.router.needsTopology())) {
      long loadTimeout = Math.min(remaining(), TOPOLOGY_TIMEOUT_NANOS);
      return Step.await(
          new Effect.LoadTopology(loadTimeout, wasRefused),
          (value, failure) -> {
            throwIfAborted(failure);
            String refusal = core.router.refusal();
            // A write that may have been applied must not look refused.
            if (refusal != null && !outcomeUnknown) {
              throw new ConfigurationException(refusal);
            }
            return choose();
          });
    }
    return choose();
  }

  private Step<CallResult> choose() {
    applyPlacement();
    applySession();
    if (attempts == 0) {
      applyServerVersions();
    }
    Endpoint chosen = call.endpoint != null ? call.endpoint : redirect;
    Endpoint first = attempts == 0 && anyReplica ? call.first : null;
    if (chosen == null && first != null && !core.router.isCircuitOpen(first)) {
      chosen = first;
    }
    if (chosen == null) {
      boolean spreads = attempts == 0 && call.maySpread() && core.router.isFullyReplicated();
      chosen = core.router.choose(keyHash, anyReplica || spreads, avoid);
    }
    redirect = null;
    avoid = null;
    endpoint = chosen;
    return send(chosen);
  }

  /** Until all nodes are upgraded, typed writes are sent as untyped ones. */
  private void applyServerVersions() {
    TopologyView view = core.router.view();
    if (view == null || !view.lacksTypedWrites) {
      return;
    }
    headers.remove(DocumentSchema.HEADER);
    body = call.strongBody == null ? ServerVersions.withoutWriterSchemas(call) : body;
    target = call.operation == Operation.NEXT_VALUE ? target.split("\\?", -1)[0] : target;
  }

  /** Routes by the key of a colocated namespace, and echoes it so that the server can check it. */
  private void applyPlacement() {
    PlacementCache.PlacementKey placement = core.placements.get(call.namespace);
    if (placement == null) {
      headers.remove(PlacementCache.HEADER);
      keyHash = call.keyHash;
    } else {
      headers.put(PlacementCache.HEADER, placement.echo());
      keyHash = placement.hash();
    }
  }

  /**
   * Adds the session header to a replica read.
   *
   * <p>If the session does not fit in a header, the read is upgraded to strong instead of
   * truncating it.
   */
  private void applySession() {
    Session session = core.session;
    if (session == null || !call.freshness.anyReplica()) {
      return;
    }
    String shardId = keyHash != null && call.isSingleEntity ? core.router.shardOf(keyHash) : null;
    String seen = shardId == null ? session.fullHeader() : session.entryOf(shardId);
    boolean fits = seen != null;
    if (seen != null && !seen.isEmpty()) {
      headers.put(Session.HEADER, seen);
    } else {
      headers.remove(Session.HEADER);
    }
    if (call.strongBody == null) {
      target = fits ? call.target : call.freshness.toStrongRead(call.target);
    } else {
      body = fits ? call.body : call.strongBody;
    }
    anyReplica &= fits;
  }

  private Step<CallResult> fetchToken(@Nullable String stale, Supplier<Step<CallResult>> next) {
    return Step.await(
        new Effect.FetchToken(stale, remaining()),
        (fetched, failure) -> {
          throwIfAborted(failure);
          if (Step.orThrow(fetched, failure).isEmpty()) {
            throw timedOut("", null);
          }
          return next.get();
        });
  }

  /**
   * Renews the token after a 401. If that fails, a write with an unknown outcome reports the 401.
   */
  private Step<CallResult> replaceToken(
      @Nullable String stale, Supplier<Step<CallResult>> onFailure) {
    return Step.await(
        new Effect.FetchToken(stale, remaining()),
        (fetched, failure) -> {
          throwIfAborted(failure);
          if (failure != null && outcomeUnknown) {
            HookList.LOGGER.log(
                System.Logger.Level.WARNING, "the token could not be renewed: " + failure);
            return onFailure.get();
          }
          if (Step.orThrow(fetched, failure).isEmpty()) {
            throw timedOut("", null);
          }
          notifyRetry("token_refresh", 0);
          return attempt();
        });
  }

  private Step<CallResult> send(Endpoint node) {
    String token = call.anonymous ? null : core.root.token;
    if (token != null) {
      headers.put("Authorization", "Bearer " + token);
    }
    long remaining = remaining();
    if (remaining <= 0) {
      // If the backoff overran the deadline, the previous error is more useful than a timeout.
      throw lastError != null ? lastError : timedOut("", null);
    }
    lastError = null;
    boolean isTracked = call.isSingleEntity && core.router.isCluster();
    if (isTracked && attempts == 0 && core.router.stalls.recordRequest(node)) {
      core.requestRefresh.run();
    }
    attempts++;
    attemptStartedAt = deadline - remaining;
    status = null;
    String method = call.operation.method();
    String path = core.acting == null ? target : Acting.PATH_PREFIX + target;
    Request request = new Request(method, node, path, headers, body);
    long allowed =
        isFinalAttempt()
            ? remaining
            : Math.min(remaining, core.options.retry().attemptTimeout().toNanos());
    Long silence = silenceNanos();
    long watched = call.outlastsTimeout ? LivenessWatch.WAIT_NANOS_MAX : allowed;
    return Step.await(
        silence != null
            ? new Effect.WatchedSend(request, silence, watched, core.probes)
            : new Effect.Send(request, allowed),
        (response, failure) -> {
          if (response != null) {
            if (isTracked) {
              core.router.stalls.recordResponse(node, response.status());
            }
            return handleResponse(node, response, token);
          }
          if (failure instanceof TransportFailure lost) {
            return handleFailure(node, lost);
          }
          outcomeUnknown |= call.writes && !(failure instanceof ClientClosedException);
          throwIfAborted(failure);
          throw Step.unchecked(failure);
        });
  }

  private @Nullable Long silenceNanos() {
    boolean mayFailOver = call.isLongRunning && call.repeatable && limiter.hasUnlimitedFailover();
    return LivenessWatch.silenceNanos(core, call, mayFailOver || call.canRerun);
  }

  /** Whether this attempt need not leave time for another one. */
  private boolean isFinalAttempt() {
    // Calls with their own retry limit, such as health checks, keep the attempt timeout.
    return call.isLongRunning
        || (call.retriesMax == null && limiter.retries() >= core.options.retry().retriesMax());
  }

  private Step<CallResult> handleFailure(Endpoint node, TransportFailure failure) {
    tried.add(node);
    boolean poolWasBusy = failure.kind() == TransportFailure.Kind.TIMEOUT && !failure.sent();
    boolean isStillRunning =
        call.isLongRunning
            && !call.outlastsTimeout
            && (silenceNanos() == null || remaining() <= TIMER_RESOLUTION_NANOS)
            && failure.kind() == TransportFailure.Kind.TIMEOUT;
    if (!failure.reused() && !poolWasBusy && !isStillRunning) {
      core.router.recordFailure(node);
      core.requestRefresh.run();
    }
    if (call.canRerun
        && failure.kind() == TransportFailure.Kind.TIMEOUT
        && failure.sent()
        && !isStillRunning) {
      // Another node would only forward the request to the silent one.
      throw errorOf(
          node,
          new TransportFailure(TransportFailure.Kind.LOST, "the node stopped responding", true));
    }
    outcomeUnknown |= failure.sent() && call.writes;
    boolean repeatable = call.repeatable || !failure.sent();
    String reason = failure.kind().value();
    if (failure.reused() && repeatable && !staleRetried) {
      // The server closed an idle connection. Retry immediately on a new one.
      staleRetried = true;
      notifyRetry(reason, 0);
      return attempt();
    }
    avoid = node;
    String cause = poolWasBusy ? RetryLimiter.QUEUE_TIMEOUT : reason;
    return retryOrThrow(errorOf(node, failure), repeatable, reason, cause, null);
  }

  private CallException errorOf(Endpoint target, TransportFailure failure) {
    String message = target.url() + ": " + failure.getMessage();
    TransportException.Kind kind =
        switch (failure.kind()) {
          case TIMEOUT -> null;
          case CONNECT -> TransportException.Kind.CONNECT;
          case LOST -> TransportException.Kind.LOST;
          case PROTOCOL -> TransportException.Kind.PROTOCOL;
        };
    // Report a timeout if the call's deadline expired before the connect timeout.
    boolean late = kind == TransportException.Kind.CONNECT && remaining() <= 0;
    if (kind == null || late) {
      return timedOut(message, failure);
    }
    return new TransportException(
        message, kind, target.url(), attempts, requestId, outcomeUnknown, failure);
  }

  private Step<CallResult> handleResponse(
      Endpoint node, Response response, @Nullable String token) {
    int code = response.status();
    status = code;
    core.started.recordResponse();
    ResponseObserver.observe(core, call, keyHash, response);
    if (code == 404
        && core.acting != null
        && !outcomeUnknown
        && CallResult.problem(response).path("code").asText().equals("route_not_found")) {
      throw Acting.unsupported(node);
    }
    if (code < 300 || call.expected.contains(code)) {
      core.router.recordSuccess(node);
      CallResult result =
          new CallResult(response, node, attempts, requestId, call.writes, outcomeUnknown);
      if (call.writes) {
        core.report(result.writeId(), result.undoable());
      }
      return Step.done(result);
    }
    ObjectNode problem = CallResult.problem(response);
    if (problem.path("code").asText().equals(SHUTTING_DOWN)) {
      core.router.recordFailure(node);
    } else {
      core.router.recordSuccess(node);
    }
    if (code == 401 && core.hasTokenProvider && !tokenRenewed) {
      tokenRenewed = true;
      if (!problem.path("code").asText().equals("login_failed")) {
        return replaceToken(token, () -> handleError(node, response, problem));
      }
    }
    if (code == 421 && call.endpoint == null && !call.once) {
      redirect = owner(problem);
      if (redirect != null) {
        notifyRetry("wrong_shard", 0);
        return attempt();
      }
      long loadTimeout = Math.min(remaining(), TOPOLOGY_TIMEOUT_NANOS);
      return Step.await(
          new Effect.LoadTopology(loadTimeout, true),
          (value, failure) -> {
            throwIfAborted(failure);
            return handleError(node, response, problem);
          });
    }
    return handleError(node, response, problem);
  }

  /** Converts an error response to an exception, and retries if allowed. */
  private Step<CallResult> handleError(Endpoint node, Response response, ObjectNode problem) {
    int code = response.status();
    // An error code from a header carries no retryable flag.
    boolean isProblem = !problem.isEmpty() && response.body().length > 0;
    JsonNode flag = problem.path("retryable");
    boolean retryable =
        isProblem
            ? flag.isBoolean() && flag.booleanValue()
            : GATEWAY_STATUSES.contains(code) && call.repeatable;
    boolean certainlyNotDone = isProblem && (code == 503 || code == 507);
    if (call.writes && code >= 500 && !certainlyNotDone) {
      outcomeUnknown = true;
    }

    boolean stillUnknown = outcomeUnknown && !CallResult.settlesOutcome(code, problem);
    ApiException error =
        ApiException.of(
            new ApiException.Facts(
                code, problem, retryable, attempts, requestId, stillUnknown, call.query));
    avoid = node;
    tried.add(node);
    // A response to HEAD has its code only in a header, which a proxy may drop.
    boolean lacksCode =
        code == 503 && call.operation.method().equals("HEAD") && error.code().isEmpty();
    String effectiveCode = lacksCode ? SESSION_NOT_REACHED : error.code();
    // A single node has no other leader to discover.
    if (LEADER_CHANGE_ERRORS.contains(effectiveCode) && core.router.isCluster()) {
      core.requestRefresh.run();
    }
    anyReplica &= !LAG_ERRORS.contains(effectiveCode);
    String reason = error.code().isEmpty() ? "status_" + code : error.code();
    Long retryAfter = RetryAfter.nanos(response.header("retry-after"), core.wallClock.get());
    if (NODE_ERRORS.contains(effectiveCode) && core.router.hasAnother(tried)) {
      // Retry-After applies only if there is no other node to try.
      retryAfter = null;
    }
    return retryOrThrow(error, retryable && !call.once, reason, reason, retryAfter);
  }

  /** Backs off and retries, or throws if no retry is allowed. */
  private Step<CallResult> retryOrThrow(
      CallException error,
      boolean repeatable,
      String reason,
      String cause,
      @Nullable Long retryAfter) {
    if (!repeatable) {
      throw error;
    }
    Long wait = limiter.nextWaitNanos(List.of(cause), retryAfter, attemptStartedAt, deadline);
    if (wait == null) {
      throw error;
    }
    notifyRetry(reason, wait);
    return Step.await(
        new Effect.Sleep(wait),
        (value, failure) -> {
          throwIfAborted(failure);
          Step.orThrow(value, failure);
          lastError = error;
          return attempt();
        });
  }

  /** The target of a 421 redirect, or null if it is invalid or the redirect limit is reached. */
  private @Nullable Endpoint owner(ObjectNode problem) {
    JsonNode owner = problem.path("owner");
    if (redirects >= REDIRECTS_MAX || !owner.isTextual()) {
      return null;
    }
    Endpoint found;
    try {
      found = Endpoint.parse(owner.textValue());
    } catch (IllegalArgumentException e) {
      return null;
    }
    core.requestRefresh.run();
    if (!core.router.isTrusted(found)) {
      // The endpoint is not yet verified.
      return null;
    }
    redirects++;
    return found;
  }

  private long remaining() {
    return deadline - core.clock.getAsLong();
  }

  private TimeoutException timedOut(String detail, @Nullable Throwable cause) {
    String seconds = BigDecimal.valueOf(call.timeoutNanos, 9).stripTrailingZeros().toPlainString();
    String message = call.operation.operationId() + " timed out after " + seconds + " s";
    return new TimeoutException(
        detail.isEmpty() ? message : message + " (" + detail + ")",
        attempts,
        requestId,
        outcomeUnknown,
        cause);
  }

  /** Throws if the thread was interrupted or the client was closed. */
  private void throwIfAborted(@Nullable Throwable failure) {
    if (failure instanceof ClientClosedException) {
      throw new ClientClosedException(outcomeUnknown);
    }
    if (failure instanceof InterruptedException || failure instanceof Step.Interruption) {
      throw new CallInterruptedException(
          call.operation.operationId() + " was interrupted",
          attempts,
          requestId,
          outcomeUnknown,
          failure);
    }
  }

  // Hooks

  private void notifyStart() {
    // Use a separate map, because the call's headers contain the token.
    Map<String, String> propagated = new HashMap<>();
    core.hooks.start(
        new RequestStart(
            call.operation.operationId(),
            call.operation.method(),
            call.target,
            requestId,
            propagated),
        call.context);
    headers.putAll(propagated);
  }

  private void notifyRetry(String reason, long waitNanos) {
    String tried = endpoint == null ? "" : endpoint.url();
    String operation = call.operation.operationId();
    HookList.LOGGER.log(
        System.Logger.Level.DEBUG,
        () ->
            operation
                + ": attempt "
                + attempts
                + " at "
                + tried
                + ": "
                + reason
                + "; retrying in "
                + waitNanos / 1_000_000
                + " ms [request "
                + requestId
                + "]");
    if (!core.hooks.isEmpty()) {
      core.hooks.retry(
          new RequestRetry(
              operation, requestId, tried, attempts, reason, status, Duration.ofNanos(waitNanos)));
    }
  }

  private void notifyEnd(@Nullable Throwable error, long nanos) {
    core.hooks.end(
        new RequestEnd(
            call.operation.operationId(),
            requestId,
            endpoint == null ? "" : endpoint.url(),
            attempts,
            status,
            error,
            Duration.ofNanos(nanos)));
  }
}
