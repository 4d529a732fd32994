package dev.themisdb.client.core;

import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.transport.Transport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes effects by blocking: the driver of ThemisClient. Thread-safe. */
public final class SyncDriver implements Refresher.Refreshable, AutoCloseable {

  private static final long REFRESH_TIMEOUT_NANOS = 5_000_000_000L;
  private static final long WORKER_IDLE_S = 10;

  private final Core core;
  private final Transport transport;
  private final Refresher.Slot refresher;
  private final EndpointProber introductions;
  private final ReentrantLock loading = new ReentrantLock();
  private final AtomicReference<@Nullable Question> question = new AtomicReference<>();
  private volatile boolean closed;
  private @Nullable ThreadPoolExecutor workers;

  /**
   * The user's token callback, being asked by one thread.
   *
   * @param patience until when others wait for that
   * @param over whether it has ended
   */
  private record Question(long patience, CountDownLatch over) {}

  /**
   * A driver.
   *
   * @param core the client's state
   * @param transport what carries requests
   */
  public SyncDriver(Core core, Transport transport) {
    this.core = core;
    this.transport = transport;
    this.refresher = new Refresher.Slot(this, core);
    this.introductions = new EndpointProber(core, transport);
    core.refreshWanted = refresher::wake;
  }

  /**
   * Drives a flow to its end.
   *
   * @param <T> what it comes to
   * @param flow the flow
   * @return its value
   */
  public <T> T run(Supplier<Step<T>> flow) {
    checkOpen();
    return part(flow);
  }

  /**
   * Drives a flow that may be part of another. That has to be told itself that the client was
   * closed: it knows what it was for.
   */
  private <T> T part(Supplier<Step<T>> flow) {
    try {
      return drive(flow);
    } catch (CallInterruptedException e) {
      Thread.currentThread().interrupt();
      throw e;
    } catch (Step.Interruption e) {
      Thread.currentThread().interrupt();
      throw new CallInterruptedException("interrupted", 0, "-", false, e.getCause());
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new ClientClosedException();
    }
  }

  private <T> T drive(Supplier<Step<T>> flow) {
    Step<T> step = flow.get();
    while (step instanceof Step.Await<?, T> await) {
      step = advance(await);
    }
    return ((Step.Done<T>) step).value;
  }

  private <E, T> Step<T> advance(Step.Await<E, T> await) {
    E value = null;
    Throwable failure = null;
    try {
      value = carryOut(await.effect);
    } catch (Exception | Error e) {
      failure = e;
    }
    // Outside of the catch clause: what the flow throws is its own.
    return await.resume.resume(value, failure);
  }

  @SuppressWarnings("unchecked") // each effect results in what its type parameter says
  private <E> E carryOut(Effect<E> effect) throws Exception {
    checkOpen();
    if (effect instanceof Effect.Send send) {
      return (E) transport.send(send.request(), Duration.ofNanos(send.timeoutNanos()));
    }
    if (effect instanceof Effect.Sleep sleep) {
      TimeUnit.NANOSECONDS.sleep(sleep.nanos());
      return (E) (Boolean) true;
    }
    if (effect instanceof Effect.Wait wait) {
      return (E) wait.turn().get();
    }
    if (effect instanceof Effect.LoadTopology load) {
      return (E) loadTopology(load.timeoutNanos(), load.isRefresh());
    }
    if (effect instanceof Effect.FetchToken fetch) {
      return (E) fetchToken(fetch.stale(), fetch.timeoutNanos());
    }
    if (effect instanceof Effect.Pump<?> pump) {
      return (E) pump(pump);
    }
    return (E) gather((Effect.Gather<?>) effect);
  }

  /** One thread loads; those that come meanwhile wait for it and find it done. */
  private Boolean loadTopology(long timeoutNanos, boolean isRefresh) throws InterruptedException {
    if (timeoutNanos <= 0) {
      // It has no time for its request either; the others' topology is not to suffer for that.
      return false;
    }
    long deadline = core.clock.getAsLong() + timeoutNanos;
    TopologyView before = isRefresh ? core.router.view() : null;
    if (!loading.tryLock(timeoutNanos, TimeUnit.NANOSECONDS)) {
      return false;
    }
    try {
      TopologyView now = core.router.view();
      if (core.router.wantsTopology() || (now != null && now == before)) {
        drive(() -> TopologyLoad.begin(core, left(deadline)));
      }
    } catch (Step.Interruption e) {
      throw new InterruptedException();
    } catch (ClientClosedException e) {
      // The request itself will say so.
      return false;
    } catch (RuntimeException e) {
      // The user's transport: the request itself will meet it and throw it to them.
      core.router.loadFailed();
      HookList.LOGGER.log(System.Logger.Level.WARNING, "the topology could not be loaded", e);
    } finally {
      loading.unlock();
    }
    refresher.ensure();
    return true;
  }

  /** One thread asks; those that come meanwhile wait for it, and then find its token or ask. */
  private Optional<String> fetchToken(@Nullable String stale, long timeoutNanos) throws Exception {
    long deadline = core.clock.getAsLong() + timeoutNanos;
    while (left(deadline) > 0) {
      String current = core.token;
      if (current != null && !current.equals(stale)) {
        // Another thread has fetched a new one meanwhile.
        return Optional.of(current);
      }
      Question open = question.get();
      if (open != null && left(open.patience) > 0) {
        long patience = Math.min(left(open.patience), left(deadline));
        var unused = open.over.await(patience, TimeUnit.NANOSECONDS);
        continue;
      }
      // One that has hung for longer than calls wait is given up: asked anew, it may fare better.
      long patience = core.clock.getAsLong() + core.options.timeout().toNanos();
      Question mine = new Question(patience, new CountDownLatch(1));
      if (question.compareAndSet(open, mine)) {
        if (!Objects.equals(core.token, current)) {
          // Another thread has fetched a new one since we looked.
          over(mine);
          continue;
        }
        Optional<String> token = ask(mine, deadline);
        if (token.isPresent()) {
          return token;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> ask(Question mine, long deadline) throws Exception {
    CompletableFuture<String> fetched;
    try {
      PasswordLogin login = core.options.login();
      fetched =
          login == null
              ? tokenSource().get().toCompletableFuture()
              : CompletableFuture.completedFuture(drive(() -> login.logIn(core, left(deadline))));
    } catch (RuntimeException | Error e) {
      over(mine);
      throw e;
    }
    // An answer that comes when this call has given up is kept for the next ones, unless another
    // question was answered meanwhile.
    String before = core.token;
    CompletableFuture<String> kept =
        fetched.thenApply(
            token -> {
              String checked = Checks.token(token);
              if (Objects.equals(core.token, before)) {
                core.token = checked;
              }
              return checked;
            });
    var unused = kept.whenComplete((token, error) -> over(mine));
    try {
      long patience = Math.min(left(mine.patience), left(deadline));
      return Optional.of(kept.get(patience, TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException | CompletionException e) {
      throw AsyncDriver.unwrapped(e.getCause()) instanceof Exception cause ? cause : e;
    }
  }

  private void over(Question mine) {
    question.compareAndSet(mine, null);
    mine.over.countDown();
  }

  private Supplier<? extends CompletionStage<String>> tokenSource() {
    Supplier<? extends CompletionStage<String>> source = core.options.tokenSource();
    if (source == null) {
      throw new IllegalStateException("there is nothing that fetches a token");
    }
    return source;
  }

  private long left(long moment) {
    return moment - core.clock.getAsLong();
  }

  /**
   * The calling thread carries the flows out, and workers that are free help it.
   *
   * <p>All batches share the workers. One whose nodes hang may have taken them all, and no other
   * must wait for that.
   */
  private <T> List<Effect.Outcome<T>> gather(Effect.Gather<T> effect) throws InterruptedException {
    List<Supplier<Step<T>>> flows = effect.flows();
    if (flows.size() == 1) {
      return List.of(outcome(flows.get(0)));
    }
    // Each is carried out once, by who comes to it first.
    List<FutureTask<Effect.Outcome<T>>> tasks =
        flows.stream().map(flow -> new FutureTask<>(() -> outcome(flow))).toList();
    List<Future<?>> helpers = new ArrayList<>();
    for (int i = 1; i < Math.min(effect.parallel(), flows.size()); i++) {
      helpers.add(workers(effect.parallel()).submit(() -> tasks.forEach(FutureTask::run)));
    }
    try {
      for (FutureTask<Effect.Outcome<T>> task : tasks) {
        task.run();
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      List<Effect.Outcome<T>> found = new ArrayList<>(tasks.size());
      for (FutureTask<Effect.Outcome<T>> task : tasks) {
        found.add(task.get());
      }
      return found;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a gathered flow escaped", e.getCause());
    } finally {
      // Only after an interruption is there a flow to give up: from the end, so that no helper goes
      // on to the next one. A helper that has not begun has nothing to do any more.
      for (int i = tasks.size() - 1; i >= 0; i--) {
        tasks.get(i).cancel(true);
      }
      helpers.forEach(helper -> helper.cancel(false));
    }
  }

  /** The calling thread asks for flows; when enough have begun, it helps with the oldest. */
  private <T> Boolean pump(Effect.Pump<T> pump) throws InterruptedException {
    ArrayDeque<FutureTask<Effect.Outcome<T>>> begun = new ArrayDeque<>();
    try {
      Supplier<Step<T>> flow = pump.source().get();
      while (flow != null || !begun.isEmpty()) {
        if (flow != null) {
          Supplier<Step<T>> next = flow;
          FutureTask<Effect.Outcome<T>> task = new FutureTask<>(() -> outcome(next));
          begun.add(task);
          workers(pump.parallel()).execute(task);
        }
        if (flow == null || begun.size() >= pump.parallel()) {
          FutureTask<Effect.Outcome<T>> oldest = begun.element();
          oldest.run();
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          pump.ended().accept(oldest.get());
          begun.remove();
        }
        flow = flow == null ? null : pump.source().get();
      }
      return true;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a flow escaped", e.getCause());
    } finally {
      // Only after an interruption is there a flow to give up.
      begun.forEach(task -> task.cancel(true));
    }
  }

  private <T> Effect.Outcome<T> outcome(Supplier<Step<T>> flow) {
    try {
      return new Effect.Outcome<>(part(flow), null);
    } catch (RuntimeException | Error e) {
      return new Effect.Outcome<>(null, e);
    }
  }

  private synchronized ExecutorService workers(int parallel) {
    ThreadPoolExecutor pool = workers;
    if (pool == null) {
      pool =
          new ThreadPoolExecutor(
              parallel,
              parallel,
              WORKER_IDLE_S,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(),
              task -> {
                Thread thread = new Thread(task, "themis-batch");
                thread.setDaemon(true);
                return thread;
              },
              // The client is closed: then nobody helps.
              new ThreadPoolExecutor.DiscardPolicy());
      pool.allowCoreThreadTimeOut(true);
      workers = pool;
    }
    return pool;
  }

  @Override
  public boolean refresh() {
    try {
      drive(() -> TopologyLoad.begin(core, REFRESH_TIMEOUT_NANOS));
    } catch (ClientClosedException e) {
      return false;
    } catch (RuntimeException e) {
      // The user's transport: the next call will meet it.
      Refresher.warn(e);
    }
    return true;
  }

  @Override
  public void introduce() {
    if (!closed) {
      introductions.begin();
    }
  }

  /** Logs out, stops the background refresh and closes the transport. */
  @Override
  public void close() {
    PasswordLogin login = core.options.login();
    try {
      if (login != null && !closed) {
        part(() -> login.logOut(core));
      }
    } finally {
      shutDown();
    }
  }

  private void shutDown() {
    closed = true;
    refresher.close();
    synchronized (this) {
      if (workers != null) {
        workers.shutdown();
      }
    }
    transport.close();
  }
}
