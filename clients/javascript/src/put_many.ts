/**
 * Bulk loading: streams any number of documents into a collection in batches.
 *
 * A few batches are in flight while the next documents are read, which bounds memory. Each document is encoded when it
 * is read, so a generator may reuse one object. Batches are sent one at a time until a response shows that no constraint
 * makes their order matter.
 *
 * Documents without a key get a uuid. If the collection's primary key rejects that, its schema is fetched, keys are
 * derived
 * locally from then on, and the rejected documents are sent again. Batches complete in order, so the later of two
 * documents with one key wins.
 */

import type { CollectionSchema } from "./_generated/models.js";
import type { PutItem } from "./batch.js";
import { BatchFailure, type BatchResult, PutManyResult } from "./batch_result.js";
import { type Keys, keyText, primaryKeyOf, unnamed, withoutNames } from "./documents.js";
import type { WriteResult } from "./entities.js";
import {
  CallError,
  ClientClosedError,
  ConfigurationError,
  EncodingError,
  InvalidUrnError,
  PutManyError,
  SchemaViolationError,
  type ThemisError,
} from "./errors.js";
import { newUuid } from "./ids.js";
import { EncodedDocument, encodeDocument } from "./json.js";
import type { Urn } from "./urn.js";

const KEYS_MAX = 100_000;
const FAILURES_MAX = 10_000;
// What costs a request little of its work, and leaves the next batches time to be read and encoded meanwhile.
const BATCH_ITEMS = 1000;
const BATCH_BYTES = 2 * 1024 * 1024;

/** A document, or its key and the document. */
export type GivenDocument<T extends object> = T | readonly [key: string | Urn, document: T];

/** Documents, or pairs of key and document, from anything that can be iterated; or an object of documents by key. */
export type Documents<T extends object> =
  Iterable<GivenDocument<T>> | AsyncIterable<GivenDocument<T>> | Readonly<Record<string, T>>;

/** How documents are written, and how many may fail. */
export interface Writing {
  readonly keys: Keys;
  /** How many batches are on their way at once. */
  readonly parallel: number;
  /** How many documents may fail before no more are taken. */
  readonly maxFailures: number;
  /** Writes a batch. */
  readonly write: (items: readonly PutItem[], ordered: boolean) => Promise<BatchResult<WriteResult>>;
  /** Fetches the schema of the collection. */
  readonly schema: () => Promise<CollectionSchema>;
}

/** Write all documents; throws PutManyError if some were not written, once nothing is on its way any more. */
export async function putMany(documents: Documents<object>, writing: Writing): Promise<PutManyResult> {
  const { maxFailures } = writing;
  if (!Number.isSafeInteger(maxFailures) || maxFailures < 0) {
    throw new ConfigurationError("maxFailures is a whole number, 0 or more");
  }
  const loading = new BulkLoad(writing);
  try {
    for await (const given of listed(documents)) {
      await loading.add(given);
      if (loading.isOver) {
        break;
      }
    }
    await loading.flush();
  } finally {
    await loading.settle();
  }
  return loading.result();
}

/** A document on its way. */
interface Entry {
  /** Its place in all that were given, from 0. */
  readonly place: number;
  readonly key: string;
  /** The uuid that its key stands for; null if the key was made up here. */
  readonly uuid: string | null;
  readonly document: EncodedDocument;
}

/** Documents that travel together. */
class Batch {
  readonly entries: Entry[] = [];
  /** The uuids of those whose names others may have, too. */
  readonly named = new Set<string>();
  bytes = 0;

  /** Whether both have a document of the same name: the later one has to win. */
  meets(other: Batch): boolean {
    return [...this.named].some((uuid) => other.named.has(uuid));
  }
}

/** What has become of the documents so far. */
class BulkLoad {
  readonly #writing: Writing;
  readonly #onTheirWay = new Map<Batch, Promise<void>>();
  readonly #written = new Map<number, string>();
  readonly #failures: BatchFailure[] = [];
  /** The uuids of documents that were sent again under their primary keys. */
  readonly #repeated = new Set<string>();
  #schema: CollectionSchema | undefined;
  /** Resolves when the batch that was sent last is settled. */
  #last: Promise<void> = Promise.resolve();
  #batch = new Batch();
  #isOrdered = true;
  /** The batch that took the first document without a key. */
  #firstUnkeyed: Batch | undefined;
  #asked = 0;
  #failed = 0;
  /** Why nobody answers, if that is so. */
  #cause: ThemisError | undefined;
  /** What is no document's fault: options that cannot work, a signal that was aborted. */
  #broken: { readonly error: unknown } | undefined;

  constructor(writing: Writing) {
    this.#writing = writing;
  }

  /** Whether no more documents are to be taken. */
  get isOver(): boolean {
    return this.#cause !== undefined || this.#broken !== undefined || this.#failed > this.#writing.maxFailures;
  }

  /** Take a document; waits while there are enough on their way. */
  async add(given: unknown): Promise<void> {
    const place = this.#asked++;
    let batch = this.#batch;
    let key = "";
    try {
      const [named, document] = this.#taken(given);
      key = named ?? "";
      const encoded = new EncodedDocument(encodeDocument(document, this.#writing.keys.formats));
      const entry =
        named === null
          ? (this.#derived(place, encoded) ?? { place, key: newUuid(), uuid: null, document: encoded })
          : this.#entry(place, named, encoded);
      if (entry.uuid === null) {
        this.#firstUnkeyed ??= batch;
      } else {
        if (batch === this.#firstUnkeyed) {
          // A primary key may reject the first generated uuids, and this document must not overtake theirs.
          await this.flush();
          batch = this.#batch;
        }
        batch.named.add(entry.uuid);
      }
      batch.entries.push(entry);
      batch.bytes += encoded.bytes;
    } catch (error) {
      if (!(
        error instanceof InvalidUrnError ||
        error instanceof EncodingError ||
        error instanceof ConfigurationError
      )) {
        throw error;
      }
      this.#fail(place, key, error);
      return;
    }
    if (batch.entries.length >= BATCH_ITEMS || batch.bytes >= BATCH_BYTES) {
      await this.flush();
    }
  }

  /** Send what was taken. */
  async flush(): Promise<void> {
    const batch = this.#batch;
    this.#batch = new Batch();
    const ahead = this.#onTheirWay;
    while (ahead.size >= this.#writing.parallel || this.#mustWait(batch)) {
      await Promise.race(ahead.values());
    }
    if (batch.entries.length > 0 && this.#broken === undefined) {
      this.#last = this.#send(batch.entries, this.#last).finally(() => ahead.delete(batch));
      ahead.set(batch, this.#last);
    }
  }

  /** Whether a batch has to wait for one in flight. Derives its keys if the schema has arrived meanwhile. */
  #mustWait(batch: Batch): boolean {
    for (const [index, { place, uuid, document }] of batch.entries.entries()) {
      const own = uuid === null ? this.#derived(place, document) : null;
      if (own !== null) {
        batch.entries[index] = own;
        batch.named.add(own.uuid as string);
      }
    }
    return [...this.#onTheirWay.keys()].some((other) => this.#isOrdered || batch.meets(other));
  }

  /** Wait for all that is on its way. */
  async settle(): Promise<void> {
    await Promise.all(this.#onTheirWay.values());
  }

  result(): PutManyResult {
    if (this.#broken !== undefined) {
      throw this.#broken.error;
    }
    const places = [...this.#written.keys()].sort((a, b) => a - b);
    const keys = places.map((place) => this.#written.get(place) as string);
    const written = new PutManyResult(this.#asked - this.#failed, keys);
    if (this.#failed > 0) {
      const failures = this.#failures.sort((a, b) => a.index - b.index);
      throw new PutManyError(failures, this.#asked, this.#failed, written, this.#cause);
    }
    return written;
  }

  /** A document and its key, null if it has none. */
  #taken(given: unknown): [key: string | null, document: object] {
    const { keys } = this.#writing;
    if (!Array.isArray(given)) {
      const { key, document } = unnamed(given as object, keys);
      return [key, document];
    }
    if (given.length !== 2) {
      throw new ConfigurationError("what is put is a document, or a pair of its key and the document");
    }
    const [key, document] = given as [string | Urn, object];
    // A forgotten value is no wish for a new key: that it is none is said here.
    return [keyText(key, keys), withoutNames(document, key, keys)];
  }

  #entry(place: number, key: string, document: EncodedDocument): Entry {
    const { urn, name } = this.#writing.keys.locate(key);
    return { place, key: name ?? urn.uuid, uuid: urn.uuid, document };
  }

  /** A document under its primary key; null if it has none, or none that can be a key: the server says why. */
  #derived(place: number, document: EncodedDocument): Entry | null {
    const schema = this.#schema;
    const key = schema === undefined || schema.primary_key.length === 0 ? null : primaryKeyOf(document, schema);
    try {
      return key === null ? null : this.#entry(place, key, document);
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
    if (this.#schema === undefined && entries.some((entry) => entry.uuid === null && isOfKey(errors.get(entry)))) {
      await this.#writing.schema().then(
        (schema) => (this.#schema = schema),
        (error: unknown) => this.#giveUp(error),
      );
    }
    const again: Entry[] = [];
    for (const entry of entries) {
      const error = errors.get(entry);
      const own = error !== undefined && entry.uuid === null ? this.#derived(entry.place, entry.document) : null;
      if (own !== null) {
        this.#repeated.add(own.uuid as string);
        again.push(own);
      } else if (error === undefined && this.#repeated.has(entry.uuid ?? "")) {
        // An earlier document with its key may have been written after it.
        again.push(entry);
      } else {
        this.#count(entry, error);
      }
    }
    if (again.length > 0) {
      const left = await this.#write(again);
      for (const entry of again) {
        this.#count(entry, left.get(entry));
      }
    }
  }

  /** Write a batch; returns the errors of what was not written. */
  async #write(entries: readonly Entry[]): Promise<ReadonlyMap<Entry, ThemisError>> {
    let cause = this.#cause;
    if (cause === undefined) {
      try {
        const { failed, ordered } = await this.#writing.write(
          entries.map(({ key, document }) => [key, document]),
          this.#isOrdered,
        );
        this.#isOrdered = ordered;
        return new Map(failed.map(({ index, error }) => [entries[index] as Entry, error]));
      } catch (error) {
        cause = this.#giveUp(error);
      }
    }
    const shared = cause;
    return new Map(shared === undefined ? [] : entries.map((entry) => [entry, shared]));
  }

  /** Take no more documents; returns the error if it is that nobody answers. Any other is thrown in the end. */
  #giveUp(error: unknown): ThemisError | undefined {
    if (error instanceof CallError || error instanceof ClientClosedError) {
      this.#cause ??= error;
      return error;
    }
    this.#broken ??= { error };
    return undefined;
  }

  #count({ place, key }: Entry, error: ThemisError | undefined): void {
    if (error !== undefined) {
      this.#fail(place, key, error);
    } else if (place < KEYS_MAX) {
      this.#written.set(place, key);
    }
  }

  #fail(place: number, key: string, error: ThemisError): void {
    this.#failed++;
    if (this.#failures.length < FAILURES_MAX) {
      this.#failures.push(new BatchFailure(place, this.#urnOf(key), error, key));
    }
  }

  #urnOf(key: string): string {
    try {
      return this.#writing.keys.locate(key).urn.toString();
    } catch {
      // It may have failed for that.
      return key;
    }
  }
}

/** Whether an error says that a document has another key by its primary key. */
function isOfKey(error: ThemisError | undefined): boolean {
  return error instanceof SchemaViolationError && error.violations.some(({ rule }) => rule === "primary_key");
}

/** What there is to iterate over; throws ConfigurationError if there is nothing. */
function listed(documents: Documents<object>): Iterable<unknown> | AsyncIterable<unknown> {
  if (typeof documents === "object" && (documents as unknown) !== null) {
    if (Symbol.asyncIterator in documents || Symbol.iterator in documents) {
      return documents as Iterable<unknown>;
    }
    // What is awaited too late, or a Urn, has no documents.
    const prototype: unknown = Object.getPrototypeOf(documents);
    if (prototype === null || Object.getPrototypeOf(prototype) === null) {
      return Object.entries(documents);
    }
  }
  throw new ConfigurationError("putMany takes what can be iterated, or an object of documents by key");
}
