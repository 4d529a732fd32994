/** The public transaction API and its retry loop. */

import type { Model, TransactionHandle } from "./_generated/models.js";
import { type DocumentKey, keyResolver } from "./addresses.js";
import { namespaceOf } from "./calls.js";
import type { CollectionPlace } from "./collection.js";
import type { ClientCore } from "./core.js";
import type { Document } from "./entities.js";
import { type ApiError, ConfigurationError, TransactionConflictError } from "./errors.js";
import { COLLECTION_OPTIONS } from "./option_names.js";
import type { NamespaceOption } from "./options.js";
import { newScope } from "./platform.js";
import { QUERY_OPTIONS, type QueryOptions, type QueryParams, type QueryResult } from "./queries.js";
import { RetryPolicy } from "./retry.js";
import type { TypeOption } from "./schema.js";
import { TransactionAttempt } from "./transaction_attempt.js";
import {
  type TransactionChangeOptions,
  TransactionCollection,
  type TransactionPutOptions,
} from "./transaction_collection.js";
import { Heartbeat } from "./transaction_heartbeat.js";
import {
  bindOptions,
  checkChoice,
  checkName,
  checkOptionNames,
  checkSignal,
  checkTimeout,
  invalidArgument,
} from "./validation.js";

// The cap is low because a client that sleeps long keeps losing to those that have just begun.
const BACKOFF = /* @__PURE__ */ new RetryPolicy({ backoffBaseMs: 10, backoffMaxMs: 500 });
const CONFLICTS_BEFORE_RESERVING = 2;
/** A slower function reserves after its first conflict, because another would cost it too much of `maxElapsed`. */
const SLOW_MS = 1000;
const PLAIN_QUERY_OPTIONS = ["batchSize", "consistency", "idempotencyKey", "maxLagMs", "signal"];
const STATEMENT_OPTIONS = QUERY_OPTIONS.filter((name) => !PLAIN_QUERY_OPTIONS.includes(name));
/** The attempts whose functions the current code runs in; some may have ended. */
const enclosing = /* @__PURE__ */ newScope<readonly TransactionAttempt[]>();

/** Options of `transaction`. */
export interface TransactionOptions {
  /** Cancels its requests. If that happens during the commit, the outcome is unknown. */
  readonly signal?: AbortSignal;
  /** Reads one snapshot, taken at the first read. The transaction cannot write, and never conflicts. */
  readonly readOnly?: boolean;
  /**
   * Whether deletes cascade at their step or at the commit. Without it, a parent cannot be deleted and put again if
   * that would affect its children.
   */
  readonly cascades?: "immediate" | "deferred";
}

/** Options of `query` in a transaction. */
export type TransactionQueryOptions = Omit<
  QueryOptions,
  "batchSize" | "consistency" | "idempotencyKey" | "maxLagMs" | "signal"
>;

/** Options of `runTransaction`. */
export interface RunTransactionOptions extends TransactionOptions {
  /** The maximum number of runs of the function; by default only time limits them. */
  readonly maxAttempts?: number;
  /** Milliseconds after which no new run begins; by default the client's `timeout`. */
  readonly maxElapsed?: number;
}

/** A serializable transaction. Its writes are buffered, and take effect together at the commit or not at all. */
export class Transaction {
  readonly #attempt: TransactionAttempt;

  /** @internal */
  constructor(attempt: TransactionAttempt) {
    this.#attempt = attempt;
  }

  /**
   * Run an AQL statement in this transaction, and return all rows as `client.query` does.
   *
   * It sees the transaction's writes, and adds its own. One that fails adds none, and fails the commit if nobody has
   * awaited it. The commit validates all that it has read, phantoms included. Statements run in the order made.
   */
  query<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: TransactionQueryOptions = {},
  ): Promise<QueryResult<T>> {
    return this.#attempt.watch(() => {
      checkOptionNames(options, STATEMENT_OPTIONS);
      return this.#attempt.query<T>(text, params, options);
    });
  }

  /** Take the next number of a sequence, like `client.nextValue`. A rollback or a rerun does not give it back. */
  nextValue(sequence: string, options: NamespaceOption = {}): Promise<number> {
    return this.#attempt.watch(() =>
      this.#attempt.nextValue(checkName(sequence, "sequence"), checkOptionNames(options, ["namespace"])),
    );
  }

  /** Return a handle to a collection within this transaction. Its `model` is detected unless specified. */
  collection<T extends object = Document>(
    name: string,
    options: CollectionPlace & TypeOption<T> = {},
  ): TransactionCollection<T> {
    const { model, type } = checkOptionNames(options, COLLECTION_OPTIONS);
    const namespace = namespaceOf(this.#attempt.core, options.namespace);
    // Validates the names.
    keyResolver(model ?? "document", namespace, name);
    return new TransactionCollection<T>(this.#attempt, { model, namespace, name }, type);
  }

  /** Read a document, with this transaction's writes applied: a new copy, or null if there is none. */
  async get<T = Document>(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: NamespaceOption & TypeOption<T> = {},
  ): Promise<T | null> {
    const [handle, rest] = this.#handleFor(model, collection, options);
    return handle.get<T>(key, rest);
  }

  /** Check whether an entity exists. This counts as a read of it. */
  async exists(model: Model, collection: string, key: DocumentKey, options: NamespaceOption = {}): Promise<boolean> {
    return this.#handleFor(model, collection, checkOptionNames(options, ["namespace"]))[0].exists(key);
  }

  /** Read many documents at once: in input order, with null for missing ones. */
  async batchGet<T = Document>(
    model: Model,
    collection: string,
    keys: Iterable<DocumentKey>,
    options: NamespaceOption = {},
  ): Promise<(T | null)[]> {
    return (await this.#handleFor(model, collection, checkOptionNames(options, ["namespace"]))[0].batchGet(
      keys,
    )) as (T | null)[];
  }

  /** Create or replace an entity at the commit. */
  put(
    model: Model,
    collection: string,
    key: DocumentKey,
    data: object,
    options: TransactionPutOptions & NamespaceOption = {},
  ): Promise<void> {
    return this.#attempt.watch(() => {
      const [handle, rest] = this.#handleFor(model, collection, options);
      return handle.put(key, data, rest);
    });
  }

  /** Create an entity at the commit, as {@link TransactionCollection.insert} does, and return its key. */
  insert(model: Model, collection: string, data: object, options: NamespaceOption = {}): Promise<string> {
    return this.#attempt.watch(() =>
      this.#handleFor(model, collection, checkOptionNames(options, ["namespace"]))[0].insert(data),
    );
  }

  /** Update fields of an entity at the commit, like {@link TransactionCollection.patch}. */
  patch(
    model: Model,
    collection: string,
    key: DocumentKey,
    changes: object,
    options: TransactionChangeOptions & NamespaceOption = {},
  ): Promise<void> {
    return this.#attempt.watch(() => {
      const [handle, rest] = this.#handleFor(model, collection, options);
      return handle.patch(key, changes, rest);
    });
  }

  /** Delete an entity at the commit, if it exists. */
  delete(
    model: Model,
    collection: string,
    key: DocumentKey,
    options: TransactionChangeOptions & NamespaceOption = {},
  ): Promise<void> {
    return this.#attempt.watch(() => {
      const [handle, rest] = this.#handleFor(model, collection, options);
      return handle.delete(key, rest);
    });
  }

  #handleFor<O extends NamespaceOption>(
    model: Model,
    collection: string,
    options: O,
  ): [TransactionCollection<object>, Omit<O, "namespace">] {
    const { namespace, ...rest } = bindOptions(options, {});
    return [this.collection(collection, { model, namespace: namespaceOf(this.#attempt.core, namespace) }), rest];
  }
}

/** One attempt at a transaction, created by `client.transaction()`. Nothing is written unless it is committed. */
export class ExplicitTransaction extends Transaction {
  readonly #attempt: TransactionAttempt;

  /** @internal */
  constructor(attempt: TransactionAttempt) {
    super(attempt);
    this.#attempt = attempt;
  }

  /**
   * Apply the writes, and end the transaction whether or not that succeeds.
   *
   * @throws TransactionConflictError if something that it read has changed. Nothing was written.
   */
  async commit(): Promise<void> {
    try {
      await this.#attempt.commit();
    } finally {
      await this.#attempt.release();
    }
  }

  /** End the transaction without writing. It does nothing after a commit. */
  discard(): void {
    this.#attempt.end();
    void this.#attempt.release();
  }

  /** Calls `discard` at the end of the `using` scope. */
  [Symbol.dispose](): void {
    this.discard();
  }
}

/** Begin one attempt. */
export function beginTransaction(core: ClientCore, options: TransactionOptions): ExplicitTransaction {
  checkNotNested(core);
  const { signal, readOnly = false } = checkOptionNames(options, ["signal", "readOnly", "cascades"]);
  return new ExplicitTransaction(
    new TransactionAttempt(core, {
      signal: checkSignal(signal),
      readOnly,
      cascades: cascadesOf(options),
      isManaged: false,
    }),
  );
}

/** Run a function until an attempt commits, fails for another reason than a conflict, or a limit is reached. */
export async function runTransaction<T>(
  core: ClientCore,
  run: (attempt: TransactionAttempt) => T | Promise<T>,
  options: RunTransactionOptions,
): Promise<T> {
  const {
    maxAttempts = Infinity,
    maxElapsed,
    readOnly = false,
  } = checkOptionNames(options, ["signal", "readOnly", "cascades", "maxAttempts", "maxElapsed"]);
  if (typeof maxAttempts !== "number" || !(maxAttempts >= 1)) {
    throw invalidArgument("maxAttempts", "at least 1", maxAttempts);
  }
  const signal = checkSignal(options.signal);
  const { clock, uniform, sleep } = core.runtime;
  const deadline = clock() + checkTimeout(maxElapsed ?? core.options.timeoutMs, "maxElapsed");
  const outer = checkNotNested(core);
  let reservation: TransactionHandle = {};
  for (let attempts = 1, conflicts = 0, durationMs = 0, gapMs = 0; ; attempts++) {
    const attempt = new TransactionAttempt(core, {
      signal,
      readOnly,
      cascades: cascadesOf(options),
      isManaged: true,
      reservation: reservation.token,
    });
    const heartbeat = new Heartbeat(core, reservation, signal);
    const began = clock();
    let ended: number | undefined;
    let cause: ApiError | null;
    try {
      const value = await enclosing.run([...outer, attempt], () => run(attempt));
      ended = clock();
      await attempt.commit();
      return value;
    } catch (error) {
      attempt.end();
      ended ??= clock();
      cause = await attempt.causeForRerun(error);
      if (cause === null) {
        throw error;
      }
    } finally {
      gapMs = Math.max(gapMs, heartbeat.stop());
      await attempt.release();
    }
    // With a reservation, the duration may include waiting for it.
    durationMs = reservation.token === undefined ? Math.max(durationMs, ended - began) : durationMs;
    conflicts += cause instanceof TransactionConflictError ? 1 : 0;
    const waitMs = BACKOFF.waitMs(attempts, null, uniform);
    const leftMs = deadline - clock();
    if (attempts >= maxAttempts || waitMs >= leftMs) {
      throw cause;
    }
    if (conflicts >= (durationMs >= SLOW_MS ? 1 : CONFLICTS_BEFORE_RESERVING)) {
      reservation = await attempt.reserve(conflicts, durationMs, gapMs, leftMs);
    }
    if (reservation.token === undefined) {
      if (clock() + waitMs >= deadline) {
        throw cause;
      }
      await sleep(waitMs, signal);
    }
  }
}

/** The open transactions of other clients that enclose the caller; throws if one is of this client. */
function checkNotNested(core: ClientCore): TransactionAttempt[] {
  const outer = (enclosing.getStore() ?? []).filter((attempt) => attempt.isOpen);
  // The views of a database share its router.
  if (outer.some((attempt) => attempt.core.router === core.router)) {
    throw new ConfigurationError("transactions cannot be nested: pass the open transaction on instead");
  }
  return outer;
}

function cascadesOf({ cascades }: TransactionOptions): TransactionOptions["cascades"] {
  return cascades === undefined ? undefined : checkChoice(cascades, "cascades", ["immediate", "deferred"] as const);
}
