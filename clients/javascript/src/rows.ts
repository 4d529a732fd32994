/**
 * An async iterator over the cursor of a query.
 *
 * The server expires idle cursors, so while the caller is busy with a row, one more is fetched now and then.
 */

import type { QueryStats, QueryWarning } from "./_generated/models.js";
import type { Core } from "./core.js";
import { ApiError } from "./errors.js";
import { Pages } from "./paging.js";
import { type QueryOptions, type QueryParams, RowReader } from "./queries.js";
import { backgroundTimer } from "./wait.js";

// After how long a server ends a query that nobody asks, unless an option says otherwise.
const IDLE_TTL_S = 60;
const RENEWALS_PER_TTL = 3;
// Who is busy with a row for so long is not coming back.
const PATIENCE_MS = 3_600_000;

/** The rows of a query, fetched page by page while they are taken. */
export class RowIterator<T = unknown> implements AsyncIterableIterator<T> {
  readonly #core: Core;
  readonly #reader: RowReader<T>;
  readonly #pages: Pages<T>;
  readonly #renewMs: number;
  #takenAt = 0;
  #failure: ApiError | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @internal */
  constructor(core: Core, text: string, params: QueryParams, options: QueryOptions) {
    this.#core = core;
    const reader = new RowReader<T>(core, text, params, options);
    this.#reader = reader;
    this.#renewMs = ((options.idleTtlS ?? IDLE_TTL_S) * 1000) / RENEWALS_PER_TTL;
    this.#pages = new Pages(async (size) => {
      if (this.#failure !== null) {
        throw this.#failure;
      }
      const items = await reader.fetch(undefined, size);
      return { items, isLast: reader.cursor === undefined };
    });
  }

  /** Values that could not be had, in the rows fetched so far; they are null there. */
  get warnings(): readonly QueryWarning[] {
    return this.#reader.said?.warnings ?? [];
  }

  /** What the query has taken so far; null before its first row. */
  get stats(): QueryStats | null {
    return this.#reader.said?.stats ?? null;
  }

  /** The next row. Calls that come before the last one is answered are answered in turn. */
  async next(): Promise<IteratorResult<T, undefined>> {
    try {
      const found = await this.#pages.next();
      this.#takenAt = this.#core.world.clock();
      this.#keep();
      return found;
    } catch (error) {
      // A loop that ends by an error says nothing more.
      void this.close();
      throw error;
    }
  }

  /** End the query; the iterator is at its end. */
  async close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#pages.close();
    await this.#reader.close();
  }

  /** `close`, as `for await` calls it when a loop is left early. */
  async return(): Promise<IteratorResult<T, undefined>> {
    await this.close();
    return { done: true, value: undefined };
  }

  /** The iterator itself. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** `close`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Look after the query while there are rows to fetch. */
  #keep(): void {
    const isKept = this.#pages.isOpen && this.#failure === null;
    this.#timer ??= isKept ? backgroundTimer(() => void this.#renew(), this.#renewMs) : undefined;
  }

  async #renew(): Promise<void> {
    this.#timer = undefined;
    const busyMs = this.#core.world.clock() - this.#takenAt;
    if (!this.#pages.isOpen || busyMs >= PATIENCE_MS) {
      return;
    }
    if (!this.#pages.isFetching) {
      // Whoever wants the next rows is told how the query ended; where no answer came, they are asked for anew.
      await this.#pages.fetch(1).catch((error: unknown) => {
        this.#failure = error instanceof ApiError ? error : null;
      });
    }
    this.#keep();
  }
}
