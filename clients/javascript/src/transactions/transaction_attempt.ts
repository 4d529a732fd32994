/**
 * One attempt at a transaction.
 *
 * Reads are strong and recorded with their versions; writes are buffered. The commit is one request with both
 * (optimistic concurrency control), under one idempotency key across its retries. A statement is evaluated over the
 * buffered writes, and adds its reads and writes. Until the commit the server holds only what a token names: the
 * snapshot of a read-only transaction, or the reservation of one that keeps conflicting. Both expire.
 */

import type { TransactionHandle, TransactionResult } from "../_generated/models.js";
import { OPERATIONS } from "../_generated/operations.js";
import { isSequenceValue, isTransactionResponse } from "../_generated/shapes.js";
import {
  ApiError,
  ConfigurationError,
  ForbiddenError,
  ModelMismatchError,
  TimeoutError,
  TransactionConflictError,
  TransactionEndedError,
} from "../base/errors.js";
import { newUuid } from "../base/ids.js";
import { decimalsIn, decodeReply, DOCUMENT_FIELDS, invoke, keyHeader, limitsOf, writeOf } from "../core/calls.js";
import { type ClientCore, perform } from "../core/core.js";
import type { CallOptions, WriteInfo } from "../core/options.js";
import type { StartedWork } from "../core/started_work.js";
import { keyHalves } from "../keys/placement.js";
import { Urn } from "../keys/urn.js";
import type { Address, CollectionRef, DocumentKey, KeyResolver } from "../operations/addresses.js";
import * as batch from "../operations/batch.js";
import { type DocumentRequest, forCluster, requestBody } from "../operations/document_queries.js";
import { type Document, formatEtags, getEncoded, type VersionMatch } from "../operations/entities.js";
import { asDuplicateKey, withName } from "../operations/entity_errors.js";
import { withRowKeys } from "../operations/primary_keys.js";
import type { QueryOptions, QueryParams, QueryResult } from "../operations/queries.js";
import { keyText, storedFields, withKey } from "../operations/system_attributes.js";
import { unhandledRejections } from "../platform/platform.js";
import { decodeJson, encodeDocument, encodeStrict, RAW_DECIMALS } from "../values/json.js";
import type { WriterSchema } from "../zod/writer_schema.js";
import { CHECKS_MAX, type CommitOperation, encodeOperations, TransactionBuffer } from "./transaction_buffer.js";
import { TransactionCatalog } from "./transaction_catalog.js";
import { openSnapshot, release } from "../operations/transaction_tokens.js";
import { isLockTimeout, reserve, Statement } from "./transaction_requests.js";
import { WatchedPromise } from "./watched_promise.js";

// Commit errors that inconsistent reads could have caused.
const DATA_STATUSES: ReadonlySet<number> = new Set([404, 409, 422]);

/** The settings of one attempt. */
export interface AttemptOptions {
  /** When the `timeout` of the transaction ends; Infinity if it has none. */
  readonly deadline: number;
  readonly signal: AbortSignal | undefined;
  readonly readOnly: boolean;
  readonly cascades: "immediate" | "deferred";
  /** Whether it belongs to `runTransaction`. */
  readonly isManaged: boolean;
  readonly reservation?: string | undefined;
}

/** The state of one attempt, and its operations. */
export class TransactionAttempt {
  readonly core: ClientCore;
  readonly isManaged: boolean;
  readonly work: StartedWork;
  /** What the commit has written. */
  write: WriteInfo | undefined;
  results: readonly TransactionResult[] = [];
  readonly #deadline: number;
  readonly #options: CallOptions;
  readonly #buffer: TransactionBuffer;
  readonly #catalog: TransactionCatalog;
  readonly #running = new Set<Promise<unknown>>();
  /** Writes and statements whose outcome the application has not handled. */
  readonly #unhandled = new Set<Promise<unknown>>();
  /** The names of the collections in which a typed put may have kept attributes. */
  readonly #typed = new Set<string>();
  readonly #readOnly: boolean;
  #reservation: string | undefined;
  #snapshot: Promise<string> | undefined;
  #conflict: TransactionConflictError | undefined;
  #hasLateWrite = false;
  #allCalls: Promise<unknown> = Promise.resolve();
  #lastWrite: Promise<unknown> = Promise.resolve();
  #isOpen = true;
  #commitError: unknown;

  constructor(core: ClientCore, { deadline, signal, readOnly, cascades, isManaged, reservation }: AttemptOptions) {
    this.#buffer = new TransactionBuffer(cascades === "deferred");
    this.#readOnly = readOnly;
    this.isManaged = isManaged;
    this.#reservation = reservation;
    this.core = core;
    this.work = core.work;
    this.#deadline = deadline;
    this.#options = signal === undefined ? {} : { signal };
    if (deadline < Infinity) {
      // Each request gets the time that is left.
      const get = (): number => Math.max(deadline - core.runtime.clock(), 1);
      Object.defineProperty(this.#options, "timeout", { get, enumerable: true });
    }
    this.#catalog = new TransactionCatalog(core, this.#options);
  }

  /** Whether the attempt accepts reads and writes. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Refuses all further reads and writes. */
  end(): void {
    this.#isOpen = false;
  }

  /** Starts a write or a statement. If it fails and nobody awaits it, the commit fails with its error. */
  watch<T>(start: () => Promise<T>): Promise<T> {
    const call = new Promise<T>((resolve) => {
      resolve(start());
    });
    if (!this.#isOpen) {
      this.#hasLateWrite = true;
      return call;
    }
    this.#unhandled.add(call);
    return WatchedPromise.of(call, () => {
      this.#onAwaited(call);
    });
  }

  /** The function that awaits a failure may not be awaited itself, as in `forEach(async ...)`. */
  #onAwaited(call: Promise<unknown>): void {
    const handled = call.catch(async (error: unknown) => {
      if ((await unhandledRejections()).has(error)) {
        throw error;
      }
    });
    this.#unhandled.delete(call);
    this.#unhandled.add(handled);
    // The commit reports a rejection.
    handled.then(() => this.#unhandled.delete(handled)).catch(() => undefined);
  }

  /** Runs a statement after all earlier calls, and before all later ones. */
  query(
    text: string,
    params: QueryParams,
    options: QueryOptions,
    accept: DocumentRequest["accept"],
  ): Promise<QueryResult> {
    const isShorter = options.timeout !== undefined && options.timeout < (this.#options.timeout ?? Infinity);
    const limits = { ...this.#options, ...(isShorter && { timeout: options.timeout }) };
    const statement = Statement.ofQuery(this.core, text, params, { ...options, ...limits });
    return this.#runStatement(() => statement, accept);
  }

  /** Runs a find, an update or a write by filter as a statement. */
  execute(collection: CollectionRef, request: DocumentRequest): Promise<QueryResult> {
    if (request.kind === "write") {
      this.#checkWritable();
    }
    return this.#runStatement(async () => {
      const { kind, keys } = request;
      const body = keys.length === 0 ? request.body : requestBody(request, await this.#resolver(collection, keys));
      const model = body["upsert"] === true ? await this.#catalog.modelToCreate(collection) : undefined;
      return this.#statement(collection, kind, model === undefined ? body : { ...body, model });
    }, request.accept);
  }

  #statement({ namespace }: CollectionRef, kind: DocumentRequest["kind"], body: Document): Statement {
    const encoded = `"${kind}":${encodeStrict(forCluster(this.core, body))}`;
    return new Statement(this.core, "", encoded, { ...this.#options, namespace });
  }

  /** The documents of buffered puts as the server would store them, by key. */
  async #evaluate(collection: CollectionRef, addresses: readonly Address[]): Promise<Map<unknown, Document>> {
    const filter = { _key: { $in: addresses.map((address) => this.#buffer.keyOf(address)) } };
    const body = { op: "find", namespace: collection.namespace, collection: collection.name, filter };
    const { results } = await this.#statement(collection, "read", body)
      .run<Document>(this.#buffer, this.#reservation)
      .catch((error: unknown) => {
        this.#recordConflict(error);
        throw error;
      });
    return new Map(results.map((document) => [document["_key"], document]));
  }

  /** The documents as the transaction sees them. All must be known. */
  async #visible(
    collection: CollectionRef,
    addresses: readonly Address[],
    buffer: TransactionBuffer,
  ): Promise<(Document | null)[]> {
    const partial = addresses.filter(({ urn }) => buffer.isPartial(urn));
    const whole = partial.length === 0 ? undefined : await this.#evaluate(collection, partial);
    return addresses.map((address) => {
      if (!buffer.isPartial(address.urn)) {
        return this.#parsed(buffer.document(address), address, buffer);
      }
      const found = whole?.get(buffer.keyOf(address));
      return this.#parsed(found === undefined ? null : encodeDocument(storedFields(found)), address);
    });
  }

  /** A conflict fails the attempt even if the caller catches it. */
  #recordConflict(error: unknown): void {
    this.#conflict ??= error instanceof TransactionConflictError ? error : undefined;
  }

  /** Takes a number from a sequence, which is not part of the commit. */
  nextValue(sequence: string): Promise<number> {
    this.#checkWritable();
    return this.#after(Promise.resolve(), async () => {
      const parts = { path: { sequence } };
      return (await invoke(this.core, "nextValue", isSequenceValue, this.#options, parts)).value;
    });
  }

  #runStatement<T>(
    prepare: () => Statement | Promise<Statement>,
    accept: DocumentRequest["accept"],
  ): Promise<QueryResult<T>> {
    const call = this.#after(this.#allCalls, async () => {
      const statement = await prepare();
      return this.#readOnly
        ? statement.run<T>(null, await this.#openSnapshot(), accept)
        : statement.run<T>(this.#buffer, this.#reservation, accept);
    });
    this.#lastWrite = call.catch((error: unknown) => {
      this.#recordConflict(error);
    });
    return call;
  }

  /** A new copy of the document, or null. */
  get(collection: CollectionRef, key: DocumentKey): Promise<Document | null> {
    if (this.#readOnly) {
      return this.batchGet(collection, [key]).then(([document]) => document ?? null);
    }
    return this.#readCall(collection, [key], async (locate) => {
      const address = locate(key);
      await this.#document(address);
      return (await this.#visible(collection, [address], this.#buffer))[0] ?? null;
    });
  }

  /** The documents in input order. Those not yet known are read as one batch. */
  batchGet(collection: CollectionRef, input: readonly DocumentKey[]): Promise<(Document | null)[]> {
    return this.#readCall(collection, input, async (locate) => {
      const buffer = await this.#readAll(locate, input);
      return this.#visible(
        collection,
        input.map((key) => locate(key)),
        buffer,
      );
    });
  }

  /** Returns a buffer that knows these entities. */
  async #readAll(locate: KeyResolver, input: readonly DocumentKey[]): Promise<TransactionBuffer> {
    const wanted = input.map((key) => locate(key));
    // A snapshot repeats its reads by itself, so they are neither kept nor limited.
    const buffer = this.#readOnly ? new TransactionBuffer() : this.#buffer;
    const snapshot = this.#readOnly ? await this.#openSnapshot() : undefined;
    const unread = new Set(wanted.filter(({ urn }) => !buffer.knows(urn)).map(({ urn }) => urn.uuid));
    if (snapshot === undefined) {
      buffer.checkRoomToRead(unread.size);
    }
    const options = { ...this.#options, consistency: "strong" } as const;
    // The buffer holds text, which must keep all digits.
    const decimals = { ...RAW_DECIMALS, within: DOCUMENT_FIELDS };
    const result = await batch.batchGet(this.core, () => locate, unread, options, snapshot, decimals);
    if (result.failed[0] !== undefined) {
      throw result.failed[0].error;
    }
    for (const { urn, name, version, doc } of result.ok) {
      buffer.recordRead({ urn, name, version, document: encodeDocument(doc) });
    }
    for (const urn of result.missing) {
      buffer.recordRead({ urn, version: 0, document: null });
    }
    return buffer;
  }

  /** Lets the next write create a missing collection for edges. If the lookup fails, that write reports it. */
  expectEdges(collection: CollectionRef): void {
    this.#lastWrite = this.#after(this.#allCalls, () =>
      this.#catalog.preferGraph(collection, (model) => this.#buffer.changeModel(collection, model)),
    ).catch(() => undefined);
  }

  /** Buffers a put. */
  put(
    collection: CollectionRef,
    key: DocumentKey,
    document: string,
    ifMatch: VersionMatch | undefined,
    mustBeNew: boolean,
    writer: WriterSchema | undefined,
  ): Promise<void> {
    if (writer !== undefined && !mustBeNew) {
      this.#typed.add(collection.name);
    }
    return this.#write(collection, [key], async (locate) => {
      const address = locate(key);
      await this.#requireVersion(address, ifMatch);
      if (mustBeNew && (await this.#isTaken(address))) {
        throw this.#buffer.preconditionFailed(address, "already exists");
      }
      await this.#validatePatch(address);
      this.#put(address, document, writer);
    });
  }

  /** Buffers a document that names no key, and returns the key that it gets. With `replaces`, its primary key may exist. */
  insert(
    collection: CollectionRef,
    document: string,
    writer: WriterSchema | undefined,
    replaces = false,
  ): Promise<string> {
    if (writer !== undefined && replaces) {
      this.#typed.add(collection.name);
    }
    return this.#write(collection, [], async (locate) => {
      const ownKey = await this.#catalog.primaryKey(collection, document, writer);
      const generated = ownKey === null ? await this.#catalog.generatedKey(collection, document, writer) : null;
      const explicitKey = ownKey ?? generated;
      const address = locate(explicitKey ?? newUuid());
      const key = keyText(address);
      if (replaces && generated === null) {
        await this.#validatePatch(address);
      } else if (explicitKey !== null && (await this.#isTaken(address))) {
        throw asDuplicateKey(this.#buffer.preconditionFailed(address, "already exists"), collection.name, key);
      }
      this.#put(address, document, writer, ownKey === null);
      return key;
    });
  }

  /**
   * Reads a document that is being inserted, and buffers it as such, so that the commit generates no other values. If
   * `decode` throws, the insert is taken back.
   */
  settle<R>(
    collection: CollectionRef,
    inserted: Promise<string>,
    decode: (stored: Document) => R,
  ): Promise<R | undefined> {
    // The call below reports its failure.
    const call = this.#after(Promise.allSettled([inserted, this.#allCalls]), async () => {
      const key = await inserted;
      const address = (await this.#resolver(collection, [key]))(key);
      const [found] = (await this.#evaluate(collection, [address])).values();
      if (found === undefined) {
        return undefined;
      }
      const json = encodeDocument(storedFields(found));
      try {
        const document = decode(this.#parsed(json, address) as Document);
        this.#buffer.put(address, json);
        return document;
      } catch (error) {
        this.#buffer.delete(address);
        throw error;
      }
    });
    this.#lastWrite = call.catch(() => undefined);
    return call;
  }

  #put(address: Address, document: string, writer: WriterSchema | undefined, isNew = false): void {
    this.#buffer.put(address, document, this.core.router.lacksWriterSchemas ? undefined : writer, isNew);
  }

  /** Buffers a patch. */
  patch(
    collection: CollectionRef,
    key: DocumentKey,
    changes: string,
    ifMatch: VersionMatch | undefined,
  ): Promise<void> {
    return this.#write(collection, [key], async (locate) => {
      const address = locate(key);
      await this.#requireVersion(address, ifMatch);
      while (!this.#buffer.patch(address, changes)) {
        await this.#read(address.urn);
      }
    });
  }

  /** Buffers deletes, and returns how many of the entities exist. That counts as a read of them. */
  delete(collection: CollectionRef, keys: readonly DocumentKey[], ifMatch: VersionMatch | undefined): Promise<number> {
    this.#checkWritable();
    const read = this.#call(collection, keys, (locate) => this.#readAll(locate, keys));
    return this.#write(collection, keys, async (locate) => {
      await read;
      let count = 0;
      for (const address of keys.map((key) => locate(key))) {
        await this.#requireVersion(address, ifMatch);
        if (this.#buffer.document(address) !== null) {
          count++;
          this.#buffer.delete(address);
        }
      }
      return count;
    });
  }

  /** The `_key` that a key in any of its forms stands for. */
  keyOf(collection: CollectionRef, key: DocumentKey): Promise<string> {
    return this.#call(collection, [key], (locate) => Promise.resolve(this.#buffer.keyOf(locate(key))));
  }

  /** Ends the attempt, waits for calls that are still running, and sends the writes with the versions that were read. */
  async commit(): Promise<void> {
    this.#checkOpen();
    this.end();
    await this.#finishCalls();
    const buffer = this.#buffer;
    const [operations, mode] = buffer.commit();
    // A lone read is serializable at its own instant. Only a single attempt promises to report that it is stale.
    if (this.isManaged && !buffer.hasWrites && !buffer.mayBeInconsistent) {
      return;
    }
    try {
      this.results = await this.#send(operations, keyHeader(this.core, undefined), mode);
    } catch (error) {
      this.#commitError = error;
      this.#catalog.recordError(error);
      throw error;
    }
  }

  /** Releases the snapshot or the reservation, if the attempt still has one. */
  async release(): Promise<void> {
    const [reservation, snapshot] = [this.#reservation, this.#snapshot];
    this.#reservation = this.#snapshot = undefined;
    // If opening the snapshot failed, the read has already reported that.
    const token = reservation ?? (await snapshot?.catch(() => undefined));
    if (token !== undefined) {
      await release(this.core, token);
    }
  }

  /** Reserves all that the attempt has read and written for the next one, and returns the token, if any. */
  reserve(conflicts: number, durationMs: number, gapMs: number, timeout: number): Promise<TransactionHandle> {
    const retry = {
      conflicts,
      duration_ms: Math.round(durationMs),
      renewal_gap_ms: Math.round(gapMs),
      ...this.#buffer.footprint(),
    };
    return reserve(this.core, retry, { ...this.#options, timeout });
  }

  /** The transient failure that explains why the attempt failed with `error`; null if `error` stands. */
  async causeForRerun(error: unknown): Promise<ApiError | null> {
    if ((error as Partial<ApiError> | null | undefined)?.outcomeUnknown === true) {
      return null;
    }
    if (this.#conflict !== undefined) {
      return this.#conflict;
    }
    if (error instanceof ModelMismatchError && (await this.#catalog.isStale())) {
      return error;
    }
    if (isLockTimeout(error) || (this.#readOnly && error instanceof ApiError && error.code === "snapshot_lost")) {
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
    if (!this.#buffer.mayBeInconsistent) {
      return null;
    }
    const checks = this.#buffer.checks();
    try {
      for (let start = 0; start === 0 || start < checks.length; start += CHECKS_MAX) {
        await this.#send(checks.slice(start, start + CHECKS_MAX), keyHeader(this.core, undefined));
      }
    } catch (failure) {
      // If the reads cannot be validated, the original error is more useful.
      return failure instanceof TransactionConflictError || isLockTimeout(failure) ? failure : null;
    }
    return null;
  }

  async #finishCalls(): Promise<void> {
    const wasBusy = this.#running.size > 0;
    await Promise.all([...this.#running, ...this.#unhandled]);
    if (wasBusy) {
      // Code that was waiting for those calls may go on to write, and half of its writes must not commit.
      await this.core.runtime.sleep(0, this.#options.signal);
    }
    if (this.#conflict !== undefined) {
      throw this.#conflict;
    }
    if (this.#hasLateWrite) {
      throw new ConfigurationError(
        "the transaction was still in use at its commit, so nothing was written: await its calls",
      );
    }
  }

  #openSnapshot(): Promise<string> {
    return (this.#snapshot ??= openSnapshot(this.core, this.#options));
  }

  async #send(
    operations: readonly CommitOperation[],
    key: Readonly<Record<string, string>>,
    mode?: string,
  ): Promise<readonly TransactionResult[]> {
    const [first] = operations;
    const reads = mode === "preview" ? [] : [...this.#buffer.statementReads];
    if (first === undefined && reads.length === 0) {
      return [];
    }
    const operation = OPERATIONS.commitTransaction;
    let head = mode === undefined ? "" : `"mode":"${mode}",`;
    head += reads.length === 0 ? "" : `"reads":${JSON.stringify(reads)},`;
    if (mode !== "preview" && this.#reservation !== undefined) {
      // The request releases it.
      head += `"token":${JSON.stringify(this.#reservation)},`;
      this.#reservation = undefined;
    }
    const reply = await perform(this.core, {
      operation,
      target: operation.path,
      ...limitsOf(this.core, this.#options),
      headers: { "Content-Type": "application/json", ...key },
      body: `{${head}${encodeOperations(operations)}}`,
      // The shard of the first operation holds the commit record, so its leader saves a hop.
      ...(first === undefined ? {} : { hash: keyHalves(first.urn.uuid) }),
      namespace: first?.urn.namespace ?? this.core.options.namespace,
      repeatable: "Idempotency-Key" in key,
    }).catch((error: unknown) => {
      const address = error instanceof ApiError ? this.#buffer.address(error.problem["urn"]) : undefined;
      throw address === undefined ? error : withName(error, address);
    });
    this.write = writeOf(reply);
    const { items } = decodeReply(this.core, reply, isTransactionResponse, "transaction response");
    if (mode !== "preview" && items.length !== operations.length) {
      throw reply.malformed(`it has ${String(items.length)} items instead of ${String(operations.length)}`);
    }
    return items;
  }

  #checkWritable(): void {
    if (this.#readOnly) {
      throw new ConfigurationError("a read-only transaction cannot write: run it without readOnly");
    }
  }

  #checkOpen(): void {
    if (!this.#isOpen) {
      throw new TransactionEndedError("the transaction has ended: use it only until it is committed or rolled back");
    }
    if (this.#deadline < Infinity && this.core.runtime.clock() >= this.#deadline) {
      const summary = "the transaction has exceeded its timeout, and nothing was written";
      throw new TimeoutError(summary, { attempts: 0, requestId: "-" });
    }
  }

  /** Runs after all earlier writes, so that calls take effect in the order made even if they are not awaited. */
  #call<T>(
    collection: CollectionRef,
    input: readonly DocumentKey[],
    run: (locate: KeyResolver) => Promise<T>,
  ): Promise<T> {
    return this.#after(this.#lastWrite, async () => run(await this.#resolver(collection, input)));
  }

  /** After a typed put to its collection, a read may need a statement, which no other call may overlap. */
  #readCall<T>(
    collection: CollectionRef,
    input: readonly DocumentKey[],
    run: (locate: KeyResolver) => Promise<T>,
  ): Promise<T> {
    if (!this.#typed.has(collection.name)) {
      return this.#call(collection, input, run);
    }
    const call = this.#after(this.#allCalls, async () => run(await this.#resolver(collection, input)));
    this.#lastWrite = call.catch(() => undefined);
    return call;
  }

  #after<T>(earlier: Promise<unknown>, run: () => Promise<T>): Promise<T> {
    this.#checkOpen();
    const call = earlier.then(run);
    this.#running.add(call);
    const ended = call.then(
      () => this.#running.delete(call),
      (error: unknown) => {
        this.#running.delete(call);
        this.#catalog.recordError(error);
      },
    );
    this.#allCalls = this.#allCalls.then(() => ended);
    return call;
  }

  #write<T>(
    collection: CollectionRef,
    input: readonly DocumentKey[],
    run: (locate: KeyResolver) => Promise<T>,
  ): Promise<T> {
    this.#checkWritable();
    const call = this.#call(collection, input, run);
    // The error is reported through the returned promise.
    this.#lastWrite = call.catch(() => undefined);
    return call;
  }

  async #resolver(collection: CollectionRef, input: readonly DocumentKey[]): Promise<KeyResolver> {
    const model = await this.#catalog.model(collection);
    return withRowKeys(this.core, { ...collection, model }, input, this.#options, (locate) => locate);
  }

  #parsed(document: string | null, address: Address, buffer = this.#buffer): Document | null {
    const parsed = document === null ? null : (decodeJson(document, decimalsIn(this.core, null)) as Document);
    return withKey(parsed, buffer.keyOf(address), buffer.version(address.urn));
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
    try {
      await this.#document(address);
    } catch (error) {
      if (!(error instanceof ForbiddenError)) {
        throw error;
      }
      // A role may insert without reading. The commit then tells whether the key is taken.
      buffer.recordRead({ urn: address.urn, version: 0, document: null });
    }
    if (buffer.document(address) !== null && buffer.mayHideCascades && buffer.mode() !== "collapsed") {
      try {
        const removed = await this.#send(buffer.steps(), keyHeader(this.core, undefined), "preview");
        for (const { urn, version } of removed) {
          buffer.recordCascade(Urn.parse(urn), version);
        }
      } catch (error) {
        // The commit would fail in the same way.
        this.#commitError = error;
        throw error;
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
      throw this.#buffer.preconditionFailed(address, "does not exist");
    }
    if (tags !== "*" && !tags.includes(`"${String(this.#buffer.version(address.urn))}"`)) {
      throw this.#buffer.preconditionFailed(address, `does not have the version ${tags}`);
    }
  }
}
