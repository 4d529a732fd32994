/** Sleeps and timeouts that honor an abort signal. */

/** Sleeps, or rejects with the signal's reason if it aborts first. */
export type Sleep = (ms: number, signal: AbortSignal | undefined) => Promise<void>;

/** The callbacks registered for a signal, and their shared listener. */
interface AbortSubscription {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

const subscriptions = new WeakMap<AbortSignal, AbortSubscription>();

/**
 * Registers an abort callback, and returns a function that removes it. It never fires if the signal is already aborted.
 *
 * Callbacks share one listener per signal, because Node warns of a leak above ten listeners.
 */
export function onAbort(signal: AbortSignal, run: () => void): () => void {
  const subscription = subscriptions.get(signal) ?? subscribe(signal);
  subscription.callbacks.add(run);
  return () => {
    subscription.callbacks.delete(run);
    if (subscription.callbacks.size === 0 && subscriptions.get(signal) === subscription) {
      subscriptions.delete(signal);
      signal.removeEventListener("abort", subscription.listener);
    }
  };
}

function subscribe(signal: AbortSignal): AbortSubscription {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    subscriptions.delete(signal);
    for (const run of [...callbacks]) {
      run();
    }
  };
  const subscription = { callbacks, listener };
  signal.addEventListener("abort", listener, { once: true });
  subscriptions.set(signal, subscription);
  return subscription;
}

// setTimeout fires immediately for delays that exceed 31 bits.
const TIMER_MS_MAX = 0x7fffffff;

/** Sleeps for `ms` milliseconds. */
export const sleep: Sleep = (ms, signal) =>
  new Promise((resolve, reject) => {
    if (signal?.aborted === true) {
      reject(reasonOf(signal));
      return;
    }
    const timer = setTimeout(
      () => {
        stopListening?.();
        resolve();
      },
      Math.min(ms, TIMER_MS_MAX),
    );
    const stopListening =
      signal &&
      onAbort(signal, () => {
        clearTimeout(timer);
        reject(reasonOf(signal));
      });
  });

/** Returned by `withTimeout` when the time runs out. */
export const TIMED_OUT = Symbol("timed out");

/**
 * Waits for a promise with a timeout, without canceling the underlying work.
 *
 * @returns Its value, or TIMED_OUT after `ms` milliseconds. Rejects as it does, or with the signal's reason.
 */
export function withTimeout<T>(promise: Promise<T>, ms: number, signal?: AbortSignal): Promise<T | typeof TIMED_OUT> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) {
      // Prevent an unhandled rejection of the abandoned promise.
      promise.catch(() => undefined);
      reject(reasonOf(signal));
      return;
    }
    const settle = (then: () => void): void => {
      clearTimeout(timer);
      stopListening?.();
      then();
    };
    const timer = setTimeout(
      () => {
        settle(() => {
          resolve(TIMED_OUT);
        });
      },
      Math.max(0, Math.min(ms, TIMER_MS_MAX)),
    );
    const stopListening =
      signal &&
      onAbort(signal, () => {
        clearTimeout(timer);
        reject(reasonOf(signal));
      });
    const adopt = (): void => {
      settle(() => {
        resolve(promise);
      });
    };
    promise.then(adopt, adopt);
  });
}

/** The rejection of a canceled call: the signal's reason, by default an AbortError. */
export function reasonOf(signal: AbortSignal): Error {
  return signal.reason as Error;
}

/** A timer that does not keep the process alive (in Node; browsers have no such notion). */
export function backgroundTimer(run: () => void, ms: number): ReturnType<typeof setTimeout> {
  const timer = setTimeout(run, Math.min(ms, TIMER_MS_MAX));
  // In browsers a timer is a number.
  (timer as { unref?: () => unknown }).unref?.();
  return timer;
}
