/**
 * Bulk loading: streams any number of documents into a collection in batches.
 *
 * A few batches are in flight while the next documents are read, which bounds memory. Each document is encoded when it
 * is read, so a generator may reuse one object. Batches are sent one at a time until a response shows that no constraint
 * makes their order matter.
 *
 * Documents without a key get a UUID. If the collection's primary key rejects that, its schema is fetched, keys are
 * derived locally from then on, and the rejected documents are sent again. Batches complete in order, so the later of
 * two documents with one key wins.
 */

import type { CollectionSchema } from "../_generated/models.js";
import {
  CallError,
  ClientClosedError,
  ConfigurationError,
  EncodingError,
  InvalidUrnError,
  NotFoundError,
  SchemaViolationError,
  type ThemisError,
} from "../base/errors.js";
import { newUuid } from "../base/ids.js";
import { invalidArgument } from "../base/validation.js";
import { utf8Length } from "../platform/platform.js";
import type { WriterSchema } from "../zod/writer_schema.js";
import type { Address, DocumentKey, KeyResolver } from "./addresses.js";
import type { EncodedPut } from "./batch.js";
import { BatchFailure, type BatchResult, hasUnknownOutcome, PutManyError, PutManyResult } from "./batch_result.js";
import type { WriteResult } from "./entities.js";
import { offeredKey, primaryKeyOf } from "./primary_keys.js";
import { keyText } from "./system_attributes.js";

const KEYS_MAX = 100_000;
const FAILURES_MAX = 10_000;
// Large enough to amortize the request overhead, and small enough to overlap encoding with sending.
const BATCH_ITEMS = 1000;
const BATCH_BYTES = 2 * 1024 * 1024;

/** A document, or a `[key, document]` pair. */
export type GivenDocument<T extends object> = T | readonly [key: DocumentKey, document: T];

/** The input of `putMany`: a sync or async iterable, or an object of documents by key. */
export type Documents<T extends object> =
  Iterable<GivenDocument<T>> | AsyncIterable<GivenDocument<T>> | Readonly<Record<string, T>>;

/** The destination and limits of a bulk load. */
export interface BulkLoadOptions {
  readonly locate: KeyResolver;
  /** The maximum number of batches in flight. */
  readonly parallel: number;
  /** Input is not read further after more than this many failures. */
  readonly maxFailures: number;
  /** Encodes an input item. What it throws is the failure of that item. */
  readonly encode: (item: unknown) => { readonly key: DocumentKey | undefined; readonly json: string };
  readonly writerSchema: WriterSchema | undefined;
  /** Writes a batch. */
  readonly write: (puts: readonly EncodedPut[], ordered: boolean) => Promise<BatchResult<WriteResult>>;
  /** Fetches the schema of the collection. */
  readonly schema: () => Promise<CollectionSchema>;
}

/** Writes all documents. Throws PutManyError for failures, after all batches in flight have finished. */
export async function putMany(documents: Documents<object>, options: BulkLoadOptions): Promise<PutManyResult> {
  const { maxFailures } = options;
  if (!Number.isSafeInteger(maxFailures) || maxFailures < 0) {
    throw invalidArgument("maxFailures", "a non-negative integer", maxFailures);
  }
  const load = new BulkLoad(options);
  try {
    const inputs = toIterable(documents);
    await (Symbol.asyncIterator in inputs ? readAsync(inputs, load) : readSync(inputs, load));
    await load.flush();
  } finally {
    await load.settle();
  }
  return load.result();
}

async function readAsync(inputs: AsyncIterable<unknown>, load: BulkLoad): Promise<void> {
  for await (const input of inputs) {
    await load.add(input);
    if (load.isStopped) {
      break;
    }
  }
}

/** Like `for await`, this awaits a promise among the inputs, but it creates none for a document. */
async function readSync(inputs: Iterable<unknown>, load: BulkLoad): Promise<void> {
  for (const input of inputs) {
    const isPromise = typeof (input as Partial<PromiseLike<unknown>> | null | undefined)?.then === "function";
    const flushing = load.add(isPromise ? await input : input);
    if (flushing !== undefined) {
      await flushing;
    }
    if (load.isStopped) {
      break;
    }
  }
}

/** An encoded document waiting to be written. */
interface Entry extends EncodedPut {
  /** The index in the input. */
  readonly position: number;
  /** Whether its key is a new UUID. */
  readonly isGenerated: boolean;
}

function keyedEntry(position: number, address: Address, json: string): Entry {
  return { position, address, json, isGenerated: false, ifMatch: undefined };
}

/** The documents of one request. */
class DocumentBatch {
  readonly entries: Entry[] = [];
  /** The UUIDs of explicit keys, which may also occur in other batches. */
  readonly explicitUuids = new Set<string>();
  bytes = 0;

  /** Whether the batches share a key, and so must be written in order. */
  overlaps(other: DocumentBatch): boolean {
    return [...this.explicitUuids].some((uuid) => other.explicitUuids.has(uuid));
  }
}

/** The state of one bulk load. */
class BulkLoad {
  readonly #options: BulkLoadOptions;
  readonly #inFlight = new Map<DocumentBatch, Promise<void>>();
  /** The keys that were written, by position. */
  readonly #written: (string | undefined)[] = [];
  readonly #failures: BatchFailure[] = [];
  /** The UUIDs of documents that were sent again under their primary keys. */
  readonly #repeated = new Set<string>();
  #schema: CollectionSchema | undefined;
  /** Resolves when the batch that was sent last is settled. */
  #last: Promise<void> = Promise.resolve();
  #batch = new DocumentBatch();
  #isOrdered = true;
  /** The batch that took the first document without a key. */
  #firstUnkeyed: DocumentBatch | undefined;
  #total = 0;
  #failed = 0;
  #unknown = 0;
  /** The error of a whole request, which stops the load. */
  #cause: ThemisError | undefined;
  /** An error to rethrow unchanged, such as an invalid option or an abort. */
  #fatal: { readonly error: unknown } | undefined;

  constructor(options: BulkLoadOptions) {
    this.#options = options;
  }

  /** Whether to stop reading input. */
  get isStopped(): boolean {
    return this.#cause !== undefined || this.#fatal !== undefined || this.#failed > this.#options.maxFailures;
  }

  /** Adds a document. If that completes a batch, returns a promise to await before the next one. */
  add(input: unknown): Promise<void> | undefined {
    const entry = this.#encode(input, this.#total++);
    if (entry === null) {
      return undefined;
    }
    if (!entry.isGenerated && this.#batch === this.#firstUnkeyed) {
      // A primary key may reject the first generated UUIDs, and this document must not overtake theirs.
      return this.flush().then(() => this.#append(entry));
    }
    return this.#append(entry);
  }

  #append(entry: Entry): Promise<void> | undefined {
    const batch = this.#batch;
    if (entry.isGenerated) {
      this.#firstUnkeyed ??= batch;
    } else {
      batch.explicitUuids.add(entry.address.urn.uuid);
    }
    batch.entries.push(entry);
    batch.bytes += utf8Length(entry.json);
    return batch.entries.length >= BATCH_ITEMS || batch.bytes >= BATCH_BYTES ? this.flush() : undefined;
  }

  /** The entry of an input item; null if it is invalid, which is recorded as its failure. */
  #encode(input: unknown, position: number): Entry | null {
    try {
      const { key, json } = this.#options.encode(input);
      return key === undefined
        ? (this.#primaryKeyEntry(position, json) ?? this.#generatedEntry(position, json))
        : keyedEntry(position, this.#options.locate(key), json);
    } catch (error) {
      if (!(
        error instanceof InvalidUrnError ||
        error instanceof EncodingError ||
        error instanceof ConfigurationError
      )) {
        throw error;
      }
      this.#fail(position, givenKey(input), error);
      return null;
    }
  }

  /** Sends the current batch. */
  async flush(): Promise<void> {
    const batch = this.#batch;
    this.#batch = new DocumentBatch();
    const inFlight = this.#inFlight;
    while (inFlight.size >= this.#options.parallel || this.#mustWait(batch)) {
      await Promise.race(inFlight.values());
    }
    if (batch.entries.length > 0 && this.#fatal === undefined) {
      this.#last = this.#send(batch.entries, this.#last).finally(() => inFlight.delete(batch));
      inFlight.set(batch, this.#last);
    }
  }

  /** Whether a batch has to wait for one in flight. Derives its keys if the schema has arrived meanwhile. */
  #mustWait(batch: DocumentBatch): boolean {
    for (const [index, { position, isGenerated, json }] of batch.entries.entries()) {
      const keyed = isGenerated ? this.#primaryKeyEntry(position, json) : null;
      if (keyed !== null) {
        batch.entries[index] = keyed;
        batch.explicitUuids.add(keyed.address.urn.uuid);
      }
    }
    return [...this.#inFlight.keys()].some((other) => this.#isOrdered || batch.overlaps(other));
  }

  /** Waits for all batches in flight. */
  async settle(): Promise<void> {
    await Promise.all(this.#inFlight.values());
  }

  result(): PutManyResult {
    if (this.#fatal !== undefined) {
      throw this.#fatal.error;
    }
    const keys = this.#written.filter((key) => key !== undefined);
    const written = new PutManyResult(this.#total - this.#failed, keys);
    if (this.#failed > 0) {
      const failures = this.#failures.sort((a, b) => a.index - b.index);
      throw new PutManyError(failures, this.#total, this.#failed, written, this.#cause, this.#unknown);
    }
    return written;
  }

  #generatedEntry(position: number, json: string): Entry {
    const address = this.#options.locate(newUuid());
    return { position, address, json, isGenerated: true, ifMatch: undefined };
  }

  /** The entry under the document's primary key; null if that is missing or invalid, which the server reports. */
  #primaryKeyEntry(position: number, json: string): Entry | null {
    const schema = this.#schema;
    const key =
      schema === undefined || schema.primary_key.length === 0
        ? null
        : primaryKeyOf(json, schema, this.#options.writerSchema);
    try {
      return key === null ? null : keyedEntry(position, this.#options.locate(key), json);
    } catch (error) {
      if (error instanceof InvalidUrnError) {
        return null;
      }
      throw error;
    }
  }

  async #send(entries: readonly Entry[], previous: Promise<void>): Promise<void> {
    const errors = await this.#write(entries);
    await previous;
    if (
      this.#schema === undefined &&
      entries.some((entry) => entry.isGenerated && isPrimaryKeyMismatch(errors.get(entry)))
    ) {
      await this.#options.schema().then(
        (schema) => (this.#schema = schema),
        (error: unknown) =>
          error instanceof NotFoundError && error.code === "schema_not_found" ? undefined : this.#stop(error),
      );
    }
    const retries: Entry[] = [];
    for (const entry of entries) {
      const error = errors.get(entry);
      const isRefused = error !== undefined && !hasUnknownOutcome(error);
      const keyed = isRefused && entry.isGenerated ? this.#primaryKeyEntry(entry.position, entry.json) : null;
      const offered = entry.isGenerated ? offeredKey(error) : null;
      if (keyed !== null) {
        this.#repeated.add(keyed.address.urn.uuid);
        retries.push(keyed);
      } else if (offered !== null) {
        // The server has generated the key, so it must not replace a row.
        retries.push({ ...keyedEntry(entry.position, this.#options.locate(offered), entry.json), ifMatch: 0 });
      } else if (error === undefined && this.#repeated.has(entry.address.urn.uuid)) {
        // An earlier document with its key may have been written after it.
        retries.push(keyedEntry(entry.position, entry.address, entry.json));
      } else {
        this.#recordOutcome(entry, error);
      }
    }
    if (retries.length > 0) {
      const left = await this.#write(retries);
      for (const entry of retries) {
        this.#recordOutcome(entry, left.get(entry));
      }
    }
  }

  /** Writes a batch, and returns the errors of the failed entries. */
  async #write(entries: readonly Entry[]): Promise<ReadonlyMap<Entry, ThemisError>> {
    let cause = this.#cause;
    if (cause === undefined) {
      try {
        const { failed, ordered } = await this.#options.write(entries, this.#isOrdered);
        this.#isOrdered = ordered;
        return new Map(failed.map(({ index, error }) => [entries[index] as Entry, error]));
      } catch (error) {
        cause = this.#stop(error);
      }
    }
    const shared = cause;
    return new Map(shared === undefined ? [] : entries.map((entry) => [entry, shared]));
  }

  /** Stops the load. Returns a request error; any other error is rethrown by `result`. */
  #stop(error: unknown): ThemisError | undefined {
    if (error instanceof CallError || error instanceof ClientClosedError) {
      this.#cause ??= error;
      return error;
    }
    this.#fatal ??= { error };
    return undefined;
  }

  #recordOutcome({ position, address }: Entry, error: ThemisError | undefined): void {
    const key = keyText(address);
    if (error !== undefined) {
      this.#fail(position, key, error);
    } else if (position < KEYS_MAX) {
      this.#written[position] = key;
    }
  }

  #fail(position: number, key: string, error: ThemisError): void {
    this.#failed++;
    this.#unknown += hasUnknownOutcome(error) ? 1 : 0;
    if (this.#failures.length < FAILURES_MAX) {
      this.#failures.push(new BatchFailure(position, this.#urnOf(key), error, key));
    }
  }

  #urnOf(key: string): string {
    try {
      return this.#options.locate(key).urn.toString();
    } catch {
      // The key itself is invalid.
      return key;
    }
  }
}

/** The key that an input item names, for the report of its failure; empty if there is none. */
function givenKey(input: unknown): string {
  const key: unknown = Array.isArray(input) ? input[0] : (input as { _key?: unknown } | null | undefined)?._key;
  return typeof key === "string" || typeof key === "number" ? String(key) : "";
}

/** Whether an error reports that the key does not match the document's primary key. */
function isPrimaryKeyMismatch(error: ThemisError | undefined): boolean {
  return error instanceof SchemaViolationError && error.violations.some(({ rule }) => rule === "primary_key");
}

/** Converts the input to an iterable. Throws ConfigurationError. */
export function toIterable(documents: Documents<object>): Iterable<unknown> | AsyncIterable<unknown> {
  if (typeof documents === "object" && (documents as unknown) !== null) {
    if (Symbol.asyncIterator in documents || Symbol.iterator in documents) {
      return documents as Iterable<unknown>;
    }
    // A promise or a Urn has no entries, and would pass as empty input.
    const prototype: unknown = Object.getPrototypeOf(documents);
    if (prototype === null || Object.getPrototypeOf(prototype) === null) {
      return Object.entries(documents);
    }
  }
  throw new ConfigurationError("putMany requires an iterable, or an object of documents by key");
}
