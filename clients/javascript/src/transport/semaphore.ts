/** Limits concurrent requests. Those beyond the limit wait in the order of their arrival. */

import { reasonOf } from "../base/wait.js";

/** A counting semaphore whose waits can be aborted. */
export class Semaphore {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(permits: number) {
    this.#free = permits;
  }

  /** Runs a task once a permit is free. Rejects with the signal's reason if that aborts first. */
  async run<T>(task: () => Promise<T>, signal: AbortSignal): Promise<T> {
    if (this.#free > 0) {
      this.#free--;
    } else {
      await new Promise<void>((resolve, reject) => {
        this.#waiting.add(resolve);
        signal.addEventListener("abort", () => {
          this.#waiting.delete(resolve);
          reject(reasonOf(signal));
        });
      });
    }
    try {
      return await task();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) {
        this.#free++;
      } else {
        this.#waiting.delete(next);
        next();
      }
    }
  }
}
