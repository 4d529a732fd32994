/** A promise that reports whether it was awaited. */

/**
 * Settles as its source does.
 *
 * For a subclass of Promise, `await` and `Promise.all` call `then` with both handlers. Calling `catch`, `finally` or
 * `then` with one handler does not count: the promise that they return must be awaited in turn.
 */
export class WatchedPromise<T> extends Promise<T> {
  readonly #onAwaited: () => void;

  private constructor(source: Promise<T>, onAwaited: () => void) {
    super((resolve) => {
      resolve(source);
    });
    this.#onAwaited = onAwaited;
  }

  /** `onAwaited` is called when an `await` receives the outcome. Otherwise the caller must report a rejection. */
  static of<T>(source: Promise<T>, onAwaited: () => void): Promise<T> {
    const watched = new WatchedPromise(source, onAwaited);
    void Promise.prototype.then.call(watched, undefined, () => undefined);
    return watched;
  }

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    if (typeof onValue !== "function" || typeof onError !== "function") {
      return new WatchedPromise(super.then(onValue, onError), this.#onAwaited);
    }
    void super.then(this.#onAwaited, this.#onAwaited);
    return super.then(onValue, onError);
  }

  override finally(onSettled?: (() => void) | null): Promise<T> {
    return new WatchedPromise(super.then().finally(onSettled), this.#onAwaited);
  }
}
