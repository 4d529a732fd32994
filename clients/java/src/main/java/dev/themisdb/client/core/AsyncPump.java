package dev.themisdb.client.core;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Runs flows concurrently as a source produces them. Cancelling it cancels those that run. */
@SuppressWarnings("CollectionUndefinedEquality") // futures are looked for by identity
final class AsyncPump<T> extends CompletableFuture<Boolean> {

  private final AsyncDriver driver;
  private final Effect.Pump<T> pump;
  private final Queue<Effect.Outcome<T>> outcomes = new ConcurrentLinkedQueue<>();
  private final Set<CompletableFuture<T>> running = ConcurrentHashMap.newKeySet();
  private final AtomicInteger calls = new AtomicInteger();

  // Of whichever thread works.
  private int underway;
  private boolean isDry;

  private AsyncPump(AsyncDriver driver, Effect.Pump<T> pump) {
    this.driver = driver;
    this.pump = pump;
    var unused = whenComplete((value, error) -> running.forEach(run -> run.cancel(true)));
  }

  static <T> AsyncPump<T> begin(AsyncDriver driver, Effect.Pump<T> pump) {
    AsyncPump<T> begun = new AsyncPump<>(driver, pump);
    // Not in the caller's thread: whoever has the flows may take time.
    driver.executor.execute(begun::work);
    return begun;
  }

  /** One thread works at a time; it goes on for those that come meanwhile. */
  private void work() {
    if (calls.getAndIncrement() > 0) {
      return;
    }
    int heard = 1;
    while (heard != 0) {
      settle();
      refill();
      heard = calls.addAndGet(-heard);
    }
  }

  private void settle() {
    Effect.Outcome<T> outcome = outcomes.poll();
    while (outcome != null) {
      underway--;
      pump.ended().accept(outcome);
      outcome = outcomes.poll();
    }
  }

  private void refill() {
    while (!isDry && !isDone() && underway < pump.parallel()) {
      Supplier<Step<T>> flow = pump.source().get();
      if (flow == null) {
        isDry = true;
      } else {
        underway++;
        start(flow);
      }
    }
    if (isDry && underway == 0) {
      complete(true);
    }
  }

  private void start(Supplier<Step<T>> flow) {
    CompletableFuture<T> run = driver.begin(flow);
    running.add(run);
    if (isDone()) {
      run.cancel(true);
    }
    var unused =
        run.whenComplete(
            (value, error) -> {
              running.remove(run);
              outcomes.add(new Effect.Outcome<>(value, AsyncDriver.unwrapped(error)));
              work();
            });
  }
}
