/**
 * An async iterator over the cursor of a query.
 *
 * The server expires idle cursors, so one row is prefetched periodically while the consumer is busy.
 */

import type { QueryStats, QueryWarning } from "../_generated/models.js";
import { afterWrite, ApiError, EncodingError } from "../base/errors.js";
import { backgroundTimer } from "../base/wait.js";
import type { ClientCore } from "../core/core.js";
import { PageBuffer } from "./paging.js";
import { type FirstRequest, type QueryOptions, type QueryParams, RowReader } from "./queries.js";

// The server's default idle timeout for cursors.
const IDLE_TTL_S = 60;
const RENEWALS_PER_TTL = 3;
// An iterator that is idle for this long is considered abandoned.
const ABANDONED_AFTER_MS = 3_600_000;

/** How an iterator gets its rows. */
interface RowSource<T> {
  /** Replaces the first request. */
  readonly send?: FirstRequest;
  readonly decode?: (row: unknown) => T;
}

/** Iterates over the rows of a query, fetching pages on demand. */
export class RowIterator<T = unknown> implements AsyncIterableIterator<T> {
  readonly #core: ClientCore;
  readonly #reader: RowReader<T>;
  readonly #pages: PageBuffer<T>;
  readonly #renewMs: number;
  readonly #decode: RowSource<T>["decode"];
  #consumedAt = 0;
  #failure: ApiError | EncodingError | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @internal */
  constructor(
    core: ClientCore,
    text: string,
    params: QueryParams,
    options: QueryOptions,
    { send, decode }: RowSource<T> = {},
  ) {
    this.#core = core;
    const reader = new RowReader<T>(core, text, params, options, send);
    this.#reader = reader;
    this.#renewMs = ((options.idleTtlS ?? IDLE_TTL_S) * 1000) / RENEWALS_PER_TTL;
    this.#pages = new PageBuffer(async (size) => {
      if (this.#failure !== null) {
        throw this.#failure;
      }
      const fetch = (): Promise<readonly T[]> => reader.fetch(undefined, size);
      return {
        items: await (reader.metadata === null ? core.work.run(fetch) : fetch()),
        isLast: reader.cursor === undefined,
      };
    });
    this.#decode = decode;
  }

  /** The query's warnings so far. */
  get warnings(): readonly QueryWarning[] {
    return this.#reader.metadata?.warnings ?? [];
  }

  /** Execution statistics so far; null before the first row. */
  get stats(): QueryStats | null {
    return this.#reader.metadata?.stats ?? null;
  }

  /** Return the next row. Concurrent calls resolve in order. */
  async next(): Promise<IteratorResult<T, undefined>> {
    try {
      const found = await this.#pages.next();
      this.#consumedAt = this.#core.runtime.clock();
      this.#scheduleKeepAlive();
      return found.done === true || this.#decode === undefined
        ? found
        : { done: false, value: this.#decode(found.value) };
    } catch (error) {
      // `for await` does not call return() when next() rejects.
      void this.close();
      throw afterWrite(error, this.#reader.metadata?.writeId);
    }
  }

  /** Close the cursor and end the iteration. */
  async close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#pages.close();
    await this.#reader.close();
  }

  /** Close the iterator when a `for await` loop exits early. */
  async return(): Promise<IteratorResult<T, undefined>> {
    await this.close();
    return { done: true, value: undefined };
  }

  /** The iterator itself. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Calls `close` at the end of the `await using` scope. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Schedules a keep-alive while rows remain on the server. */
  #scheduleKeepAlive(): void {
    const needsKeepAlive = this.#pages.isOpen && this.#failure === null;
    this.#timer ??= needsKeepAlive ? backgroundTimer(() => void this.#renew(), this.#renewMs) : undefined;
  }

  async #renew(): Promise<void> {
    this.#timer = undefined;
    const busyMs = this.#core.runtime.clock() - this.#consumedAt;
    if (!this.#pages.isOpen || busyMs >= ABANDONED_AFTER_MS) {
      return;
    }
    if (!this.#pages.isFetching) {
      // A server error is thrown by the next fetch. After a transport error, that fetch simply retries.
      await this.#pages.fetch(1).catch((error: unknown) => {
        this.#failure = error instanceof ApiError || error instanceof EncodingError ? error : null;
      });
    }
    this.#scheduleKeepAlive();
  }
}
