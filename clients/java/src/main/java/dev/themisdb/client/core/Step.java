package dev.themisdb.client.core;

import dev.themisdb.client.errors.ThemisException;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A step of a sans-I/O computation: either a value, or an effect with a continuation. A
 * <em>flow</em> is a {@code Supplier<Step<T>>}.
 *
 * <p>All SDK logic is written once as flows; the two clients differ only in the driver that
 * executes effects. A flow fails by throwing.
 *
 * @param <T> the result type
 */
public abstract sealed class Step<T> {

  private Step() {}

  /** The end of a flow. */
  static final class Done<T> extends Step<T> {
    final T value;

    private Done(T value) {
      this.value = value;
    }
  }

  /** A flow that waits for an effect. */
  static final class Await<E, T> extends Step<T> {
    final Effect<E> effect;
    final Resume<E, T> resume;

    private Await(Effect<E> effect, Resume<E, T> resume) {
      this.effect = effect;
      this.resume = resume;
    }

    /** Wraps the continuation, keeping the effect. */
    <U> Step<U> wrapContinuation(Function<Supplier<Step<T>>, Step<U>> wrapper) {
      return new Await<>(
          effect, (value, failure) -> wrapper.apply(() -> resume.resume(value, failure)));
    }
  }

  /** A continuation that receives the effect's result or failure. */
  @FunctionalInterface
  interface Resume<E, T> {
    Step<T> resume(@Nullable E value, @Nullable Throwable failure);
  }

  /** The calling thread was interrupted while an effect was executed. */
  static final class Interruption extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Interruption(InterruptedException cause) {
      super(cause);
    }
  }

  static <T> Step<T> done(T value) {
    return new Done<>(value);
  }

  /** Awaits an effect, passing any failure to the continuation. */
  static <E, T> Step<T> await(Effect<E> effect, Resume<E, T> resume) {
    return new Await<>(effect, resume);
  }

  /** Awaits an effect, propagating any failure. */
  static <E, T> Step<T> after(Effect<E> effect, Function<E, Step<T>> next) {
    return new Await<>(effect, (value, failure) -> next.apply(orThrow(value, failure)));
  }

  /** Returns an effect's result or throws its failure. */
  static <E> E orThrow(@Nullable E value, @Nullable Throwable failure) {
    if (failure != null || value == null) {
      throw unchecked(failure);
    }
    return value;
  }

  /** Converts a failure to an unchecked exception. */
  static RuntimeException unchecked(@Nullable Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure instanceof RuntimeException exception) {
      return exception;
    }
    if (failure instanceof InterruptedException interrupted) {
      return new Interruption(interrupted);
    }
    return new IllegalStateException("an effect had no result", failure);
  }

  final <U> Step<U> then(Function<T, Step<U>> next) {
    if (this instanceof Done<T> done) {
      return next.apply(done.value);
    }
    return ((Await<?, T>) this).wrapContinuation(begin -> begin.get().then(next));
  }

  /**
   * Transforms the result.
   *
   * @param <U> the new value's type
   * @param function the transformation
   * @return the transformed step
   */
  public final <U> Step<U> map(Function<T, U> function) {
    return then(value -> done(function.apply(value)));
  }

  /**
   * Drops the value.
   *
   * @return a step that yields null
   */
  @SuppressWarnings("NullAway") // Void has no other value
  public final Step<Void> withoutValue() {
    return map(value -> null);
  }

  /** Runs a flow with a handler for ThemisException. */
  static <T> Step<T> recovering(
      Supplier<Step<T>> flow, Function<ThemisException, Step<T>> recover) {
    Step<T> step;
    try {
      step = flow.get();
    } catch (ThemisException e) {
      return recover.apply(e);
    }
    return step instanceof Await<?, T> await
        ? await.wrapContinuation(begin -> recovering(begin, recover))
        : step;
  }

  /** Runs a flow and reports its completion, with its error or null. */
  static <T> Step<T> observed(Supplier<Step<T>> flow, Consumer<@Nullable Throwable> end) {
    Step<T> step;
    try {
      step = flow.get();
    } catch (Throwable e) {
      end.accept(e);
      throw e;
    }
    if (step instanceof Await<?, T> await) {
      return await.wrapContinuation(begin -> observed(begin, end));
    }
    end.accept(null);
    return step;
  }

  /** Runs a flow for each item in turn, and counts those that yield true. */
  static <I> Step<Long> countEach(
      Iterator<I> items, Function<I, Step<Boolean>> flow, long initial) {
    long count = initial;
    // A loop, so that flows which end at once do not deepen the stack.
    while (items.hasNext()) {
      Step<Boolean> step = flow.apply(items.next());
      if (!(step instanceof Done<Boolean> done)) {
        long before = count;
        return step.then(counts -> countEach(items, flow, counts ? before + 1 : before));
      }
      count += done.value ? 1 : 0;
    }
    return done(count);
  }
}
