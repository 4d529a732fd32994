/** An iterator over paged results that fetches one page at a time, even under concurrent calls. */

/** One page of results. */
export interface Page<T> {
  readonly items: readonly T[];
  readonly isLast: boolean;
}

/** Buffers pages for an async iterator. */
export class PageBuffer<T> {
  readonly #fetch: (size?: number) => Promise<Page<T>>;
  #buffer: readonly T[] = [];
  #taken = 0;
  #isOpen = true;
  #fetching: Promise<void> | null = null;

  constructor(fetch: (size?: number) => Promise<Page<T>>) {
    this.#fetch = fetch;
  }

  /** Whether there are pages to fetch. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Returns the next item. Concurrent calls resolve in order. */
  async next(): Promise<IteratorResult<T, undefined>> {
    while (this.#taken === this.#buffer.length) {
      if (!this.#isOpen) {
        return { done: true, value: undefined };
      }
      // If another caller's fetch fails, that caller gets the error and this one fetches again.
      await (this.#fetching?.catch(() => undefined) ?? this.fetch());
    }
    return { done: false, value: this.#buffer[this.#taken++] as T };
  }

  /** Fetches a page, optionally of a custom size. No other fetch may be in flight. */
  async fetch(size?: number): Promise<void> {
    this.#fetching = this.#add(size).finally(() => {
      this.#fetching = null;
    });
    await this.#fetching;
  }

  /** Whether a fetch is in flight. */
  get isFetching(): boolean {
    return this.#fetching !== null;
  }

  /** Discards buffered items and stops fetching. */
  close(): void {
    this.#buffer = [];
    this.#taken = 0;
    this.#isOpen = false;
  }

  async #add(size: number | undefined): Promise<void> {
    const { items, isLast } = await this.#fetch(size);
    if (this.#isOpen) {
      const left = this.#buffer.slice(this.#taken);
      this.#buffer = left.length === 0 ? items : [...left, ...items];
      this.#taken = 0;
      this.#isOpen = !isLast;
    }
  }
}
