/** The result of a batch, item by item. */

import {
  CallError,
  ClientClosedError,
  formatCount,
  OUTCOME_UNKNOWN_NOTE,
  registerErrors,
  ThemisError,
} from "../base/errors.js";
import { Urn } from "../keys/urn.js";
import type { Document, Entity } from "./entities.js";

/** One item that failed. */
export class BatchFailure {
  /** The item's index in the input. */
  readonly index: number;
  /** The item's URN, or the input key if that is invalid. */
  readonly urn: string;
  /** The input key; empty if the item had none. */
  readonly key: string;
  /** The error that the equivalent single-item call would have thrown. */
  readonly error: ThemisError;

  /** @internal */
  constructor(index: number, urn: string, error: ThemisError, key = urn) {
    this.index = index;
    this.urn = urn;
    this.key = key;
    this.error = error;
  }
}

/** What a `putMany` has written. */
export class PutManyResult {
  /** The number of documents written. */
  readonly written: number;
  /** The keys of the first 100,000 documents, in input order. */
  readonly keys: readonly string[];

  /** @internal */
  constructor(written: number, keys: readonly string[]) {
    this.written = written;
    this.keys = keys;
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `<PutManyResult: ${formatCount(this.written)} written>`;
  }
}

/** The per-item results of a batch. */
export class BatchResult<T> {
  /** Results of the successful items, in input order. */
  readonly ok: readonly T[];
  /** URNs of the entities that do not exist (reads and deletes), in input order. */
  readonly missing: readonly Urn[];
  /** Keys of the missing entities: the name if one was given, otherwise the UUID. */
  readonly missingKeys: readonly string[];
  /** The failed items, in input order. */
  readonly failed: readonly BatchFailure[];
  /** The number of items in the batch. */
  readonly asked: number;
  /** False if the server has confirmed that no constraint makes the order of such writes matter. */
  readonly ordered: boolean;

  /** @internal */
  constructor(
    ok: readonly T[],
    missing: readonly Urn[],
    failed: readonly BatchFailure[],
    asked: number,
    missingKeys: readonly string[] = missing.map(({ uuid }) => uuid),
    ordered = true,
  ) {
    this.ok = ok;
    this.missingKeys = missingKeys;
    this.missing = missing;
    this.failed = failed;
    this.asked = asked;
    this.ordered = ordered;
  }

  /** Throw BatchError if any item failed. A missing entity is not a failure. */
  raiseForErrors(): this {
    if (this.failed.length > 0) {
      throw new BatchError(this.failed, this.asked);
    }
    return this;
  }

  /** Summarize the counts and the first failures. */
  toString(): string {
    const kinds = { ok: this.ok, missing: this.missing, failed: this.failed };
    const counts = Object.entries(kinds).map(([kind, { length }]) => `${formatCount(length)} ${kind}`);
    return counts.join(", ") + (this.failed.length > 0 ? `: ${summarizeFailures(this.failed)}` : "");
  }

  /** @internal */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `<${this instanceof BatchGetResult ? "BatchGetResult" : "BatchResult"}: ${this.toString()}>`;
  }
}

/** The result of one item of a batch read: the entity, the URN of a missing entity, or a failure. */
export type BatchPlace<T = Document> = Entity<T> | Urn | BatchFailure;

/**
 * The result of `batchGet`: documents in input order, with null for missing entities.
 *
 * A failure is never mistaken for a missing entity: accessing a failed item throws its error, and iterating throws
 * BatchError. Use `entities()` to get versions.
 */
export class BatchGetResult<T = Document> extends BatchResult<Entity<T>> implements Iterable<T | null> {
  readonly #items: readonly BatchPlace<T>[];

  /** @internal */
  constructor(places: readonly BatchPlace<T>[], missingKeys?: readonly string[]) {
    const ok: Entity<T>[] = [];
    const missing: Urn[] = [];
    const failed: BatchFailure[] = [];
    for (const item of places) {
      if (item instanceof BatchFailure) {
        failed.push(item);
      } else if (item instanceof Urn) {
        missing.push(item);
      } else {
        ok.push(item);
      }
    }
    super(ok, missing, failed, places.length, missingKeys);
    this.#items = places;
  }

  /** The number of items in the batch. */
  get length(): number {
    return this.#items.length;
  }

  /** The result of each item, in input order. Never throws. */
  places(): readonly BatchPlace<T>[] {
    return this.#items;
  }

  /**
   * The document at an index (negative counts from the end): null if missing, undefined if out of range.
   *
   * @throws the item's error, if it failed.
   */
  at(index: number): T | null | undefined {
    const item = this.#items.at(index);
    if (item === undefined) {
      return undefined;
    }
    if (item instanceof BatchFailure) {
      throw item.error;
    }
    return item instanceof Urn ? null : item.doc;
  }

  /**
   * All documents, with null for missing entities.
   *
   * @throws BatchError if any item failed.
   */
  toArray(): (T | null)[] {
    this.raiseForErrors();
    return this.#items.map((item) => (item instanceof Urn ? null : (item as Entity<T>).doc));
  }

  /** Iterate over the result of `toArray`. */
  [Symbol.iterator](): Iterator<T | null> {
    return this.toArray()[Symbol.iterator]();
  }

  /** The entities found, by name, or by UUID if they have no name. */
  byKey(): Map<string, Entity<T>> {
    return new Map(this.ok.map((entity) => [entity.name ?? entity.urn.uuid, entity]));
  }

  /** The entities found, by UUID. If several collections share a UUID, the last entity wins. */
  entities(): Map<string, Entity<T>> {
    return new Map(this.ok.map((entity) => [entity.urn.uuid, entity]));
  }
}

/** Some items of a batch failed; the others succeeded. */
export class BatchError extends ThemisError {
  /** The failed items with their errors. */
  readonly failures: readonly BatchFailure[];
  /** The number of items in the batch. */
  readonly asked: number;
  /** Whether some failed items may have been written. The `error` of each says which. */
  readonly outcomeUnknown: boolean;

  /** @internal */
  constructor(
    failures: readonly BatchFailure[],
    asked: number,
    message = `${formatCount(failures.length)} of ${formatCount(asked)} items failed: ${summarizeFailures(failures)}`,
    cause?: ThemisError,
    outcomeUnknown = failures.some(({ error }) => hasUnknownOutcome(error)),
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.failures = failures;
    this.outcomeUnknown = outcomeUnknown;
    this.asked = asked;
  }
}

/** `putMany` could not write some documents. The others are written. */
export class PutManyError extends BatchError {
  /** The number of documents that failed; `failures` lists the first 10,000. */
  readonly failed: number;
  /** The documents that were written. */
  readonly written: PutManyResult;

  /** @internal */
  constructor(
    failures: readonly BatchFailure[],
    asked: number,
    failed: number,
    written: PutManyResult,
    cause: ThemisError | undefined,
    unknown: number,
  ) {
    const outcome = unknown === 0 ? "were not written" : `failed, and ${formatCount(unknown)} of those may be written`;
    const summary = `${formatCount(failed)} of ${formatCount(asked)} documents ${outcome}`;
    super(failures, asked, `${summary}: ${summarizeFailures(failures, failed)}`, cause, unknown > 0);
    this.failed = failed;
    this.written = written;
  }
}

registerErrors({ BatchError, PutManyError });

/** Whether an error is that of a write which may have been applied. */
export function hasUnknownOutcome(error: ThemisError): boolean {
  return (error instanceof CallError || error instanceof ClientClosedError) && error.outcomeUnknown;
}

const REASONS_SHOWN = 3;

/** Summarizes the first few of `total` failures. */
function summarizeFailures(failures: readonly BatchFailure[], total = failures.length): string {
  const shown = failures.slice(0, REASONS_SHOWN);
  const more = total > shown.length ? [`and ${formatCount(total - shown.length)} more`] : [];
  const reasons = shown.map(({ key, index, error }) => `${key || `number ${String(index + 1)}`}: ${reasonOf(error)}`);
  return [...reasons, ...more].join("; ");
}

function reasonOf(error: ThemisError): string {
  return error instanceof CallError
    ? error.summary + (error.outcomeUnknown ? OUTCOME_UNKNOWN_NOTE : "")
    : error.message;
}
