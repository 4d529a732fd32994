/**
 * A collection's change feed behind an async iterator, fetched by long poll.
 *
 * A feed keeps no state on the server, so it continues at any node.
 */

import type { ChangeBatch, ChangeRecord, ChangeType } from "../_generated/models.js";
import { isChangeBatch } from "../_generated/shapes.js";
import { ApiError, ConfigurationError, TimeoutError, TransportError, withFacts } from "../base/errors.js";
import { CALL_OPTIONS } from "../base/option_names.js";
import { checkName, checkOptionNames } from "../base/validation.js";
import { onAbort, reasonOf } from "../base/wait.js";
import { invoke, limitsOf, namespaceOf } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions, NamespaceOption } from "../core/options.js";
import { Urn } from "../keys/urn.js";
import { type ArrayMatchingOption, arrayMatchingOf, encodeFilter } from "../values/filters.js";
import type { Document } from "./entities.js";
import { withKey } from "./system_attributes.js";

// A longer position is sent in a request body, because proxies limit URLs.
const URL_POSITION_MAX = 4000;
const WAIT_MS = 5000;
const RECONNECT_MS = 250;

/** Options of `changes`. `timeout` limits how long the feed tries to reconnect. */
export interface ChangeFeedOptions extends CallOptions, ArrayMatchingOption {
  /**
   * "start" (every existing document as a put, then the changes), "now" (the default), a saved position, or a time
   * within the history.
   */
  readonly since?: string | Date;
  /** Only changes of these types. */
  readonly types?: readonly ChangeType[];
  /** Only keys with this prefix. */
  readonly keyPrefix?: string;
  /** A condition on the document, such as `{ total: { $gt: 100 } }`. An update that does not meet it is a `leave`. */
  readonly filter?: Readonly<Record<string, unknown>>;
  /** Whether to wait for further changes; true by default. False ends the iteration after those made so far. */
  readonly follow?: boolean;
}

/** A change to one entity. Its `type` says whether it has a document. */
export type Change<T = Document> = PutChange<T> | RemovalChange<T>;

/** A document was created, replaced or patched. */
export interface PutChange<T = Document> extends ChangeFacts<T> {
  /** Always "put". */
  readonly type: "put";
  /** The whole document as this write left it. */
  readonly document: T;
}

/** A document has left the feed. */
export interface RemovalChange<T = Document> extends ChangeFacts<T> {
  /** "delete", or "leave" if it was updated and does not meet the filter. */
  readonly type: Exclude<ChangeType, "put">;
  /** Always null. */
  readonly document: null;
}

/** What every change has. */
export interface ChangeFacts<T = Document> {
  /** The entity's name, or its UUID if it has none. */
  readonly key: string;
  /** The version of the write. */
  readonly version: number;
  /** The entity's URN. */
  readonly urn: Urn;
  /** Pass it as `since` to resume after this change. */
  readonly position: string;
  /**
   * The document before this write, or null. Without the option `changeImages`, it is
   * present only if the history has it and it fits the feed's type.
   */
  readonly before?: T | null;
  /** The id of the commit; in a namespace, ids sort in commit order. Null in the initial listing. */
  readonly transaction?: string | null;
  /** How many changes the commit made in the namespace's collections that have the option. */
  readonly transactionSize?: number | null;
  /** Whether this feed has no further change of the same commit. */
  readonly endsTransaction?: boolean;
}

/**
 * The changes to a collection. After an error, calling `next` again resumes without a gap. A change that the feed's type
 * refuses arrives as an EncodingError with its `key` and `position`, and the feed goes on after it.
 */
export class ChangeFeed<T = Document> implements AsyncIterableIterator<Change<T>> {
  readonly #core: ClientCore;
  readonly #namespace: string;
  readonly #collection: string;
  readonly #filters: Readonly<Record<string, string | undefined>>;
  readonly #follow: boolean;
  readonly #decode: (document: Document) => unknown;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal | undefined;
  #buffer: ChangeRecord[] = [];
  #acknowledged: string;
  #delivered: string;
  #fetched: string;
  #isOpen = false;
  #isCaughtUp = false;
  #hasEnded = false;
  #fetching: { readonly done: Promise<void>; readonly request: AbortController } | null = null;

  /** @internal */
  constructor(
    core: ClientCore,
    collection: string | readonly string[],
    options: ChangeFeedOptions & NamespaceOption,
    decode: (document: Document) => unknown = (document) => document,
  ) {
    checkOptionNames(options, [
      ...CALL_OPTIONS,
      "namespace",
      "since",
      "types",
      "keyPrefix",
      "filter",
      "arrayMatching",
      "follow",
    ]);
    const { since: from = "now", types, keyPrefix, filter, follow = true } = options;
    const since = from instanceof Date && !Number.isNaN(from.getTime()) ? from.toISOString() : from;
    if (!isText(since) || since === "") {
      throw new ConfigurationError('since must be "start", "now", a valid Date or a position');
    }
    if (types !== undefined && !(Array.isArray(types) && types.length > 0 && types.every(isText))) {
      throw new ConfigurationError('types must be a non-empty array such as ["delete"]');
    }
    if (keyPrefix !== undefined && !isText(keyPrefix)) {
      throw new ConfigurationError("keyPrefix must be a string");
    }
    if (typeof follow !== "boolean") {
      throw new ConfigurationError("follow must be true or false");
    }
    this.#core = core;
    this.#namespace = namespaceOf(core, options.namespace);
    const [first, ...others] = [collection].flat().map((name) => checkName(name, "collection"));
    if (first === undefined) {
      throw new ConfigurationError("a change feed needs at least one collection");
    }
    this.#collection = first;
    const condition = filter === undefined ? undefined : encodeFilter(filter);
    this.#filters = {
      types: types?.join(","),
      key_prefix: keyPrefix,
      filter: condition?.text,
      array_matching: arrayMatchingOf(options.arrayMatching, condition !== undefined),
      with: others.length > 0 ? others.join(",") : undefined,
    };
    this.#follow = follow;
    this.#decode = decode;
    ({ timeoutMs: this.#timeoutMs, signal: this.#signal } = limitsOf(core, options));
    this.#acknowledged = this.#delivered = this.#fetched = since;
  }

  /** The position to resume from; safe to save at any time. It moves past a change when the next one is requested. */
  get position(): string {
    return this.#acknowledged;
  }

  /** Send the first request, which fixes the moment that `since: "now"` means. Iterating does so too. */
  async open(): Promise<this> {
    if (!this.#isOpen && !this.#hasEnded) {
      await this.#fetch();
    }
    return this;
  }

  /** Return the next change. Concurrent calls resolve in order. */
  async next(): Promise<IteratorResult<Change<T>, undefined>> {
    this.#acknowledged = this.#delivered;
    let record: ChangeRecord | undefined;
    while ((record = this.#buffer.shift()) === undefined) {
      if (this.#hasEnded) {
        return { done: true, value: undefined };
      }
      await this.#fetch();
    }
    // With many shards, a position may be a suffix to the previous one.
    const position = record.position.startsWith(".") ? this.#delivered + record.position : record.position;
    this.#delivered = this.#buffer.length > 0 ? position : this.#fetched;
    const parsed = this.#parse(record, position);
    const { type, key, document = null, version, urn } = parsed;
    const change = { type, key, document, version, urn: Urn.parse(urn), position, ...imagesOf<T>(parsed) };
    return { done: false, value: change as Change<T> };
  }

  /** End the iteration, also for a caller that is waiting for a change. */
  close(): void {
    this.#hasEnded = true;
    this.#buffer = [];
    this.#fetching?.request.abort();
  }

  /** Close the iterator when a `for await` loop exits early. */
  return(): Promise<IteratorResult<Change<T>, undefined>> {
    this.close();
    return Promise.resolve({ done: true, value: undefined });
  }

  /** The iterator itself. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Calls `close` at the end of the `await using` scope. */
  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  /** Fill the empty buffer, or join the request that is doing so. */
  #fetch(): Promise<void> {
    if (this.#fetching === null) {
      const request = new AbortController();
      const done = this.#fill(request).finally(() => {
        this.#fetching = null;
      });
      this.#fetching = { done, request };
    }
    return this.#fetching.done;
  }

  async #fill(request: AbortController): Promise<void> {
    const signal = this.#signal;
    if (signal?.aborted === true) {
      throw reasonOf(signal);
    }
    const stopListening =
      signal &&
      onAbort(signal, () => {
        request.abort(signal.reason);
      });
    const { longPolls, closeSignal } = this.#core;
    const stopWatchingClient = onAbort(closeSignal, () => {
      request.abort(closeSignal.reason);
    });
    try {
      closeSignal.throwIfAborted();
      const poll = (waits: boolean): Promise<ChangeBatch> => this.#poll(waits, request.signal);
      const batch = await (this.#isOpen && this.#follow
        ? longPolls.run(poll, this.#isCaughtUp, request.signal)
        : poll(false));
      this.#add(batch);
    } catch (error) {
      if (!this.#hasEnded) {
        throw error;
      }
    } finally {
      stopListening?.();
      stopWatchingClient();
    }
  }

  #parse(record: ChangeRecord, position: string): ChangeRecord {
    const parsed = { ...record };
    for (const image of ["document", "before"] as const) {
      if (record[image]) {
        const document = withKey(record[image], record.key, image === "document" ? record.version : 0);
        try {
          parsed[image] = this.#decode(document) as Document;
        } catch (error) {
          if (image === "document" || record.ends_transaction !== undefined) {
            const note = `${image === "before" ? " (before this change)" : ""}; the feed goes on after it`;
            throw withFacts(error, note, { key: record.key, position });
          }
          // Nobody has asked for it, and a migration must not stop a typed feed.
          delete parsed.before;
        }
      }
    }
    return parsed;
  }

  #add({ changes, position, caught_up: isCaughtUp }: ChangeBatch): void {
    if (this.#hasEnded) {
      return;
    }
    this.#buffer = [...changes];
    this.#fetched = position;
    if (changes.length === 0) {
      this.#acknowledged = this.#delivered = position;
    }
    this.#isOpen = true;
    this.#isCaughtUp = isCaughtUp;
    this.#hasEnded = isCaughtUp && !this.#follow;
  }

  /** Read the next batch. Once the feed is open, failures are retried until the timeout. */
  async #poll(waits: boolean, signal: AbortSignal): Promise<ChangeBatch> {
    const core = this.#core;
    const began = core.runtime.clock();
    const waitMs = waits ? Math.floor(Math.min(WAIT_MS, core.options.retry.attemptTimeoutMs / 2)) : 0;
    const timeoutMs = this.#timeoutMs + waitMs;
    const options = { namespace: this.#namespace, signal };
    const [path, since] = [{ collection: this.#collection }, this.#fetched];
    const query = { ...this.#filters, wait_ms: waitMs > 0 ? waitMs : undefined };
    const isInBody = since.length > URL_POSITION_MAX;
    const operationId = isInBody ? "pollChanges" : "readChanges";
    const parts = isInBody ? { path, query, body: { since } } : { path, query: { since, ...query } };
    for (;;) {
      try {
        return await invoke(core, operationId, isChangeBatch, options, parts, { began, timeoutMs, changeFeed: true });
      } catch (error) {
        if (!isTransient(error) || !this.#isOpen || core.runtime.clock() + RECONNECT_MS >= began + timeoutMs) {
          throw error;
        }
      }
      await core.runtime.sleep(RECONNECT_MS, signal);
    }
  }
}

function imagesOf<T>(record: ChangeRecord): Partial<ChangeFacts<T>> {
  const { before = null, transaction = null, transaction_size: transactionSize = null } = record;
  const endsTransaction = record.ends_transaction;
  return endsTransaction === undefined
    ? { ...(before !== null && { before: before as T }) }
    : { before: before as T | null, transaction, transactionSize, endsTransaction };
}

function isText(value: unknown): value is string {
  return typeof value === "string" && !/\p{Surrogate}/u.test(value);
}

function isTransient(error: unknown): boolean {
  return error instanceof ApiError ? error.retryable : error instanceof TransportError || error instanceof TimeoutError;
}
