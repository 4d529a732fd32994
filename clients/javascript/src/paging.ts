/** An iterator over paged results that fetches one page at a time, even under concurrent calls. */

/** A page, and whether there is none after it. */
export interface Page<T> {
  readonly items: readonly T[];
  readonly isLast: boolean;
}

/** What is behind an async iterator over pages. */
export class Pages<T> {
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

  /** The next item. Calls that come before the last one is answered are answered in turn. */
  async next(): Promise<IteratorResult<T, undefined>> {
    while (this.#taken === this.#buffer.length) {
      if (!this.#isOpen) {
        return { done: true, value: undefined };
      }
      // If another call is fetching the page, and that fails, it is the other's error, and this one asks anew.
      await (this.#fetching?.catch(() => undefined) ?? this.fetch());
    }
    return { done: false, value: this.#buffer[this.#taken++] as T };
  }

  /** Fetch a page, which nobody does now; of another size than usual, if one is given. */
  async fetch(size?: number): Promise<void> {
    this.#fetching = this.#add(size).finally(() => {
      this.#fetching = null;
    });
    await this.#fetching;
  }

  /** Whether somebody fetches a page now. */
  get isFetching(): boolean {
    return this.#fetching !== null;
  }

  /** Forget what is here and want nothing more. */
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
