/**
 * One attempt at a transaction.
 *
 * Reads are strong and recorded with their versions; writes are buffered. The commit is one request with both
 * (optimistic concurrency control), under one idempotency key across its retries. The server holds nothing until then,
 * so an abandoned attempt needs no rollback.
 */

import type { CollectionSchema, TransactionResult } from "./_generated/models.js";
import { OPERATIONS } from "./_generated/operations.js";
import { isCollectionSchema, isTransactionResponse } from "./_generated/shapes.js";
import { type Address, findModel, keysOf } from "./addresses.js";
import * as batch from "./batch.js";
import { ask, decoded, keyHeader, limitsOf } from "./calls.js";
import { type Core, perform } from "./core.js";
import { type Keys, primaryKeyOf, unnamed, withoutNames } from "./documents.js";
import { formatEtags, getEncoded, meansAbsent, type VersionMatch } from "./entities.js";
import { ApiError, ModelMismatchError, TransactionConflictError, TransactionEndedError } from "./errors.js";
import { newUuid } from "./ids.js";
import { decodeJson, EncodedDocument, encodeDocument } from "./json.js";
import { membersOf, objectOf } from "./merge_patch.js";
import { asDuplicateKey, withName } from "./named_errors.js";
import type { CallOptions } from "./options.js";
import { keyHalves } from "./placement.js";
import { CHECKS_MAX, type CommitOperation, labelOf, localError, TransactionBuffer } from "./transaction_buffer.js";
import { Urn } from "./urn.js";

// Rejections of what a commit writes, which may have been computed from inconsistent reads.
const DATA_STATUSES: ReadonlySet<number> = new Set([404, 409, 422]);
const SYSTEM_ATTRIBUTES = ["_key", "_id", "_rev"];

/** A collection as the caller named it. Without a model, that is looked up. */
export interface CollectionRef {
  readonly model: string | undefined;
  readonly namespace: string;
  readonly name: string;
}

/** The state of one attempt, and its operations. */
export class Attempt {
  readonly core: Core;
  readonly #options: CallOptions;
  readonly #buffer = new TransactionBuffer();
  readonly #models = new Map<string, Promise<string>>();
  readonly #schemas = new Map<string, CollectionSchema | null>();
  readonly #running = new Set<Promise<unknown>>();
  #lastWrite: Promise<unknown> = Promise.resolve();
  #isOpen = true;
  #commitError: unknown;

  constructor(core: Core, signal: AbortSignal | undefined) {
    this.core = core;
    this.#options = signal === undefined ? {} : { signal };
  }

  /** Whether it takes reads and writes. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Refuses all further reads and writes. */
  end(): void {
    this.#isOpen = false;
  }

  /** A new copy of the document, or null. */
  get(collection: CollectionRef, key: string | Urn): Promise<unknown> {
    return this.#call(collection, async ({ locate }) => this.#parsed(await this.#document(locate(key))));
  }

  /** The documents in input order. Those not yet known are read as one batch. */
  batchGet(collection: CollectionRef, given: readonly (string | Urn)[]): Promise<unknown[]> {
    return this.#call(collection, async ({ locate }) => {
      const wanted = given.map((key) => locate(key));
      const unread = new Set(wanted.filter(({ urn }) => !this.#buffer.knows(urn)).map(({ urn }) => urn.uuid));
      this.#buffer.checkRoomToRead(unread.size);
      const result = await batch.batchGet(this.core, () => locate, unread, { ...this.#options, consistency: "strong" });
      if (result.failed[0] !== undefined) {
        throw result.failed[0].error;
      }
      for (const { urn, version, doc } of result.ok) {
        this.#buffer.recordRead({ urn, version, document: encodeDocument(doc), isRounded: true });
      }
      for (const urn of result.missing) {
        this.#buffer.recordRead({ urn, version: 0, document: null });
      }
      return wanted.map((address) => this.#parsed(this.#buffer.document(address)));
    });
  }

  /** Buffers a put. */
  put(
    collection: CollectionRef,
    key: string | Urn,
    data: object,
    ifMatch: VersionMatch | undefined,
    mustBeNew: boolean,
  ): Promise<void> {
    const { system, document } = this.#encode(data);
    return this.#write(collection, async (keys) => {
      const address = keys.locate(key);
      withoutNames(system, key, keys);
      await this.#requireVersion(address, ifMatch);
      if (mustBeNew && (await this.#isTaken(address))) {
        throw this.#preconditionFailed(address, "already exists");
      }
      await this.#validatePatch(address);
      this.#buffer.put(address, document);
    });
  }

  /** Buffers the creation of an entity, and returns its key. */
  insert(collection: CollectionRef, data: object): Promise<string> {
    const { system, document } = this.#encode(data);
    return this.#write(collection, async (keys) => {
      const own = unnamed(system, keys).key ?? (await this.#primaryKey(collection, document));
      const address = keys.locate(own ?? newUuid());
      const key = address.name ?? address.urn.uuid;
      if (own !== null && (await this.#isTaken(address))) {
        throw asDuplicateKey(this.#preconditionFailed(address, "already exists"), collection.name, key);
      }
      this.#buffer.put(address, document);
      return key;
    });
  }

  /** Buffers a patch. */
  patch(
    collection: CollectionRef,
    key: string | Urn,
    changes: object,
    ifMatch: VersionMatch | undefined,
  ): Promise<void> {
    const { system, document } = this.#encode(changes);
    return this.#write(collection, async (keys) => {
      const address = keys.locate(key);
      withoutNames(system, key, keys);
      await this.#requireVersion(address, ifMatch);
      while (!this.#buffer.patch(address, document)) {
        await this.#read(address.urn);
      }
    });
  }

  /** Buffers a delete. */
  delete(collection: CollectionRef, key: string | Urn, ifMatch: VersionMatch | undefined): Promise<void> {
    return this.#write(collection, async ({ locate }) => {
      const address = locate(key);
      await this.#requireVersion(address, ifMatch);
      await this.#validatePatch(address);
      this.#buffer.delete(address);
    });
  }

  /** Ends the attempt, waits for calls that are still running, and sends the writes with the versions that were read. */
  async commit(): Promise<void> {
    this.#checkOpen();
    this.end();
    await Promise.all(this.#running);
    const operations = this.#buffer.operations();
    try {
      await this.#commit(operations);
    } catch (error) {
      this.#commitError = error;
      this.#forgetModels(error);
      throw error;
    }
  }

  /** The conflict or lock timeout that explains why the attempt failed with `error`; null if `error` stands. */
  async causeForRerun(error: unknown): Promise<ApiError | null> {
    if ((error as Partial<ApiError> | null | undefined)?.outcomeUnknown === true) {
      return null;
    }
    if (isLockTimeout(error)) {
      return error;
    }
    if (error !== undefined && error === this.#commitError) {
      if (error instanceof TransactionConflictError) {
        return error;
      }
      if (!(error instanceof ApiError && DATA_STATUSES.has(error.status))) {
        return null;
      }
    }
    // A single read is consistent by itself. Several may have straddled another transaction's commit.
    const checks = this.#buffer.checks();
    try {
      for (let start = 0; checks.length > 1 && start < checks.length; start += CHECKS_MAX) {
        await this.#send(checks.slice(start, start + CHECKS_MAX), keyHeader(this.core, undefined));
      }
    } catch (failure) {
      // If the reads cannot be validated, the caller learns more from its own error.
      return failure instanceof TransactionConflictError || isLockTimeout(failure) ? failure : null;
    }
    return null;
  }

  async #commit(operations: readonly CommitOperation[]): Promise<void> {
    const key = keyHeader(this.core, undefined);
    const mode = this.#buffer.mode();
    try {
      await this.#send(mode === "sequential" ? this.#buffer.steps() : operations, key, mode);
    } catch (error) {
      if (!refusesModes(error)) {
        throw error;
      }
      // A cluster with nodes of release 0.4 takes only the net writes.
      await this.#send(operations, key);
    }
  }

  async #send(
    operations: readonly CommitOperation[],
    key: Readonly<Record<string, string>>,
    mode?: string,
  ): Promise<readonly TransactionResult[]> {
    const [first] = operations;
    if (first === undefined) {
      return [];
    }
    const operation = OPERATIONS.commitTransaction;
    const head = mode === undefined ? "" : `"mode":"${mode}",`;
    const answer = await perform(this.core, {
      operation,
      target: operation.path,
      ...limitsOf(this.core, this.#options),
      headers: { "Content-Type": "application/json", ...key },
      body: `{${head}"operations":[${operations.map(({ encoded }) => encoded).join(",")}]}`,
      // The shard of the first operation holds the commit record, so its leader saves a hop.
      hash: keyHalves(first.urn.uuid),
      namespace: first.urn.namespace,
      repeatable: "Idempotency-Key" in key,
    }).catch((error: unknown) => {
      const address = error instanceof ApiError ? this.#buffer.address(error.problem["urn"]) : undefined;
      throw address === undefined ? error : withName(error, address);
    });
    const { items } = decoded(this.core, answer, isTransactionResponse, "transaction response");
    if (mode !== "preview" && items.length !== operations.length) {
      throw answer.malformed(`it has ${String(items.length)} items instead of ${String(operations.length)}`);
    }
    return items;
  }

  #checkOpen(): void {
    if (!this.#isOpen) {
      throw new TransactionEndedError("the transaction has ended: use it only until it is committed or discarded");
    }
  }

  /** Runs after all earlier writes, so that calls take effect in the order made even if they are not awaited. */
  #call<T>(collection: CollectionRef, run: (keys: Keys) => Promise<T>): Promise<T> {
    this.#checkOpen();
    const call = this.#lastWrite.then(async () => run(await this.#keys(collection)));
    this.#running.add(call);
    void call
      .catch((error: unknown) => {
        this.#forgetModels(error);
      })
      .then(() => this.#running.delete(call));
    return call;
  }

  #write<T>(collection: CollectionRef, run: (keys: Keys) => Promise<T>): Promise<T> {
    const call = this.#call(collection, run);
    // Its caller gets its error.
    this.#lastWrite = call.catch(() => undefined);
    return call;
  }

  #forgetModels(error: unknown): void {
    if (error instanceof ModelMismatchError) {
      // A collection may have been recreated with another model than the cached one.
      this.core.models.clear();
    }
  }

  async #keys({ model, namespace, name }: CollectionRef): Promise<Keys> {
    let found = model ?? this.#models.get(`${namespace}/${name}`);
    if (found === undefined) {
      found = findModel(this.core, namespace, name, this.#options);
      this.#models.set(`${namespace}/${name}`, found);
    }
    return { collection: name, locate: keysOf(await found, namespace, name), formats: this.core.options.formats };
  }

  async #primaryKey({ namespace, name }: CollectionRef, document: string): Promise<string | null> {
    let schema = this.#schemas.get(`${namespace}/${name}`);
    if (schema === undefined) {
      const request = { path: { namespace, collection: name } };
      schema = await ask(this.core, "getSchema", isCollectionSchema, this.#options, request).catch((error: unknown) => {
        if (error instanceof ApiError && (error.code === "schema_not_found" || meansAbsent(error.code))) {
          return null;
        }
        throw error;
      });
      this.#schemas.set(`${namespace}/${name}`, schema);
    }
    return schema === null || schema.primary_key.length === 0
      ? null
      : primaryKeyOf(new EncodedDocument(document), schema);
  }

  /** Encodes at once, since the caller may change the object afterwards, and takes the system attributes out. */
  #encode(data: object): { system: object; document: string } {
    const document = encodeDocument(data, this.core.options.formats);
    if (!document.includes('"_')) {
      return { system: {}, document };
    }
    const members = membersOf(document);
    const system: Record<string, unknown> = {};
    for (const name of SYSTEM_ATTRIBUTES) {
      system[name] = JSON.parse(members.get(name) ?? "null");
      members.delete(name);
    }
    return { system, document: objectOf(members) };
  }

  #parsed(document: string | null): unknown {
    return document === null ? null : decodeJson(document, this.core.options.integers);
  }

  async #read(urn: Urn): Promise<void> {
    this.#buffer.checkRoomToRead(1);
    this.#buffer.recordRead({ urn, ...(await getEncoded(this.core, urn, this.#options)) });
  }

  async #document(address: Address): Promise<string | null> {
    if (!this.#buffer.knows(address.urn)) {
      await this.#read(address.urn);
    }
    return this.#buffer.document(address);
  }

  /** Whether an entity exists. Only the server knows whether an earlier delete has cascaded to it. */
  async #isTaken(address: Address): Promise<boolean> {
    const buffer = this.#buffer;
    if ((await this.#document(address)) !== null && buffer.mayHideCascades && buffer.mode() !== "collapsed") {
      try {
        for (const { urn, version } of await this.#send(buffer.steps(), keyHeader(this.core, undefined), "preview")) {
          buffer.recordCascade(Urn.parse(urn), version);
        }
      } catch (error) {
        if (!refusesModes(error)) {
          // The commit would fail in the same way.
          this.#commitError = error;
          throw error;
        }
      }
      buffer.mayHideCascades = false;
    }
    return buffer.document(address) !== null;
  }

  /** A patch of a missing entity must fail the transaction even if a later write replaces it. */
  async #validatePatch(address: Address): Promise<void> {
    if (this.#buffer.isPatched(address.urn)) {
      await this.#document(address);
    }
  }

  /** Evaluates a condition by a read. Left to the commit, its failure would look like a conflict and be rerun. */
  async #requireVersion(address: Address, ifMatch: VersionMatch | undefined): Promise<void> {
    if (ifMatch === undefined) {
      return;
    }
    const tags = formatEtags(ifMatch, "ifMatch");
    if (this.#buffer.version(address.urn) === undefined) {
      await this.#read(address.urn);
    }
    if (this.#buffer.document(address) === null) {
      throw this.#preconditionFailed(address, "does not exist");
    }
    if (tags !== "*" && !tags.includes(`"${String(this.#buffer.version(address.urn))}"`)) {
      throw this.#preconditionFailed(address, `does not have the version ${tags}`);
    }
  }

  #preconditionFailed(address: Address, reason: string): ApiError {
    const version = this.#buffer.version(address.urn) ?? 0;
    const detail = `${labelOf(address)} ${reason}.`;
    const problem = { code: "precondition_failed", title: "Precondition failed", detail };
    return localError(412, { ...problem, version: version === 0 ? null : version });
  }
}

function refusesModes(error: unknown): boolean {
  return error instanceof ApiError && error.code === "invalid_body" && error.detail.includes("member 'mode'");
}

function isLockTimeout(error: unknown): error is ApiError & { readonly code: "lock_timeout" } {
  return error instanceof ApiError && error.code === "lock_timeout";
}
