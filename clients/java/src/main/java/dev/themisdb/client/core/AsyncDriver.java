package dev.themisdb.client.core;

import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes effects with futures, without blocking a thread: the driver of AsyncThemisClient. */
public final class AsyncDriver implements Refresher.Refreshable, AutoCloseable {

  private static final long REFRESH_TIMEOUT_NANOS = 5_000_000_000L;

  private final Core core;
  private final Transport transport;
  private final Refresher.LazyRefresher refresher;
  private final EndpointProber prober;
  private final Object lock = new Object();
  private @Nullable CompletableFuture<Boolean> loading;
  private @Nullable CompletableFuture<String> fetching;
  private long fetchStartedAt;
  private volatile boolean closed;

  /** Runs continuations off the JVM's shared timer thread. */
  final Executor executor = BlockingTasks.THREADS;

  /**
   * Creates a driver.
   *
   * @param core the client's state
   * @param transport the transport
   */
  public AsyncDriver(Core core, Transport transport) {
    this.core = core;
    this.transport = transport;
    this.refresher = new Refresher.LazyRefresher(this, core);
    this.prober = new EndpointProber(core, transport);
    core.requestRefresh = refresher::wake;
  }

  /**
   * Starts a flow.
   *
   * @param <T> the result type
   * @param flow the flow
   * @return its result; cancelling the future aborts in-flight requests
   */
  public <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    if (closed) {
      return CompletableFuture.failedFuture(new ClientClosedException());
    }
    return begin(flow);
  }

  /**
   * Starts a flow without checking for closure, so that a nested flow can report whether its
   * outcome is unknown.
   */
  <T> CompletableFuture<T> begin(Supplier<Step<T>> flow) {
    AsyncRun<T> run = new AsyncRun<>(this);
    run.begin(flow);
    return run;
  }

  @SuppressWarnings("unchecked") // an effect's type parameter is its result type
  <E> CompletableFuture<E> execute(Effect<E> effect) {
    if (closed) {
      throw new ClientClosedException();
    }
    if (effect instanceof Effect.Send send) {
      Duration timeout = Duration.ofNanos(send.timeoutNanos());
      return (CompletableFuture<E>) transport.sendAsync(send.request(), timeout);
    }
    if (effect instanceof Effect.WatchedSend send) {
      return (CompletableFuture<E>) LivenessWatch.sendAsync(transport, send);
    }
    if (effect instanceof Effect.Sleep sleep) {
      CompletableFuture<Boolean> timer = new CompletableFuture<>();
      timer.completeOnTimeout(true, sleep.nanos(), TimeUnit.NANOSECONDS);
      return (CompletableFuture<E>) timer;
    }
    if (effect instanceof Effect.Wait wait) {
      return (CompletableFuture<E>) wait.turn();
    }
    if (effect instanceof Effect.LoadTopology load) {
      return (CompletableFuture<E>) loadTopology(load.timeoutNanos(), load.isRefresh());
    }
    if (effect instanceof Effect.FetchToken fetch) {
      return (CompletableFuture<E>) fetchToken(fetch.stale(), fetch.timeoutNanos());
    }
    if (effect instanceof Effect.Pump<?> pump) {
      return (CompletableFuture<E>) AsyncPump.begin(this, pump);
    }
    return (CompletableFuture<E>) gather((Effect.Gather<?>) effect);
  }

  /** Concurrent callers share one load, which continues if one of them times out. */
  private CompletableFuture<Boolean> loadTopology(long timeoutNanos, boolean isRefresh) {
    if (timeoutNanos <= 0) {
      // This call has already expired; do not let it fail the shared load.
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> load;
    synchronized (lock) {
      load = loading;
      if (load != null && !load.isDone()) {
        return withTimeout(load, timeoutNanos);
      }
      if (!isRefresh && !core.router.needsTopology()) {
        return CompletableFuture.completedFuture(true);
      }
      load = new CompletableFuture<>();
      loading = load;
    }
    CompletableFuture<Boolean> started = load;
    var unused =
        run(() -> TopologyLoad.begin(core, timeoutNanos))
            .whenComplete(
                (found, error) -> {
                  if (error != null && !closed) {
                    // A custom transport failed; the request itself will report the error.
                    core.router.loadFailed();
                    HookList.LOGGER.log(
                        System.Logger.Level.WARNING, "the topology could not be loaded", error);
                  }
                  refresher.ensureStarted();
                  started.complete(true);
                });
    return withTimeout(load, timeoutNanos);
  }

  private static CompletableFuture<Boolean> withTimeout(
      CompletableFuture<Boolean> load, long timeoutNanos) {
    return load.isDone()
        ? load
        : load.copy().completeOnTimeout(false, timeoutNanos, TimeUnit.NANOSECONDS);
  }

  /** Concurrent callers share one token fetch, which continues if one of them times out. */
  private CompletableFuture<Optional<String>> fetchToken(@Nullable String stale, long timeout) {
    CompletableFuture<String> fetch;
    boolean shouldStart = false;
    long waitNanos;
    synchronized (lock) {
      String current = core.token;
      if (current != null && !current.equals(stale)) {
        return CompletableFuture.completedFuture(Optional.of(current));
      }
      fetch = fetching;
      long now = core.clock.getAsLong();
      waitNanos = fetchStartedAt + core.options.timeout().toNanos() - now;
      if (fetch == null || fetch.isDone() || waitNanos <= 0) {
        fetch = new CompletableFuture<>();
        fetching = fetch;
        fetchStartedAt = now;
        waitNanos = core.options.timeout().toNanos();
        shouldStart = true;
      }
    }
    if (shouldStart) {
      CompletableFuture<String> started = fetch;
      // The callback may block, or complete on an application thread.
      executor.execute(() -> beginFetch(started));
    }
    CompletableFuture<Optional<String>> fetched =
        fetch
            .thenApply(Optional::of)
            .completeOnTimeout(
                Optional.empty(), Math.max(Math.min(timeout, waitNanos), 0), TimeUnit.NANOSECONDS);
    if (timeout <= waitNanos) {
      return fetched;
    }
    // Abandon a fetch that has outlasted the client's timeout, and start another unless a token has
    // arrived.
    long left = timeout - waitNanos;
    return fetched.thenCompose(
        token ->
            token.isPresent() ? CompletableFuture.completedFuture(token) : fetchToken(stale, left));
  }

  private void beginFetch(CompletableFuture<String> result) {
    try {
      PasswordLogin login = core.options.login();
      Supplier<? extends CompletionStage<String>> source = core.options.tokenSource();
      if (login != null) {
        source = () -> run(() -> login.logIn(core, core.options.timeout().toNanos()));
      }
      if (source == null) {
        throw new IllegalStateException("no token provider is configured");
      }
      source
          .get()
          .whenComplete(
              (token, error) -> {
                try {
                  core.token = Checks.token(Step.orThrow(token, unwrap(error)));
                  result.complete(token);
                } catch (RuntimeException e) {
                  result.completeExceptionally(e);
                }
              });
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  private <T> CompletableFuture<List<Effect.Outcome<T>>> gather(Effect.Gather<T> effect) {
    AsyncGather<T> gather = new AsyncGather<>(this, effect);
    gather.begin();
    return gather;
  }

  /** Strips CompletionException wrappers. */
  static @Nullable Throwable unwrap(@Nullable Throwable error) {
    Throwable found = error;
    while (found instanceof CompletionException && found.getCause() != null) {
      found = found.getCause();
    }
    return found;
  }

  @Override
  public boolean refresh() {
    try {
      run(() -> TopologyLoad.begin(core, REFRESH_TIMEOUT_NANOS)).join();
    } catch (RuntimeException e) {
      if (unwrap(e) instanceof ClientClosedException) {
        return false;
      }
      // A custom transport failed; the next call will report the error.
      Refresher.warn(e);
    }
    return true;
  }

  @Override
  public void probeEndpoints() {
    if (!closed) {
      prober.begin();
    }
  }

  /** Logs out, stops the background refresh and closes the transport. */
  @Override
  public void close() {
    core.feeds.close();
    PasswordLogin login = core.options.login();
    try {
      if (login != null && !closed) {
        begin(() -> login.logOut(core)).join();
      }
    } finally {
      closed = true;
      refresher.close();
      transport.close();
    }
  }
}
