/** The read set and write set of a transaction: its steps, and the net write of each entity. It does no I/O. */

import { apiError } from "../base/error_classes.js";
import { type ApiError, formatCount } from "../base/errors.js";
import { Urn } from "../keys/urn.js";
import type { Address, CollectionRef } from "../operations/addresses.js";
import { utf8Length } from "../platform/platform.js";
import { applyPatch, composePatches } from "../values/merge_patch.js";
import type { WriterSchema } from "../zod/writer_schema.js";

const WRITES_MAX = 10_000;
const BYTES_MAX = 8 * 1024 * 1024;
/** How many entities a commit can check beside those that it writes. */
export const CHECKS_MAX = 10_000;
const OPERATIONS_MAX = WRITES_MAX + CHECKS_MAX;

/** One operation of a commit request. */
export interface CommitOperation {
  readonly urn: Urn;
  readonly encoded: string;
  readonly writerSchema?: WriterSchema | undefined;
}

/** The members `operations` and `writer_schemas` of a request. */
export function encodeOperations(operations: readonly CommitOperation[]): string {
  const indexes = new Map<string, number>();
  const items = operations.map(({ encoded, writerSchema }) => {
    if (writerSchema === undefined) {
      return encoded;
    }
    const index = indexes.get(writerSchema.text) ?? indexes.size;
    indexes.set(writerSchema.text, index);
    return `${encoded.slice(0, -1)},"writer_schema":${String(index)}}`;
  });
  const schemas = indexes.size === 0 ? "" : `,"writer_schemas":[${[...indexes.keys()].join(",")}]`;
  return `"operations":[${items.join(",")}]${schemas}`;
}

/** An entity as it was read. An absent one has version 0 and no document. */
export interface Read {
  readonly urn: Urn;
  readonly version: number;
  readonly document: string | null;
  readonly name?: string | null;
}

/** A write produced by a statement. */
export type StatementWrite = Omit<Write, "bytes">;

interface Write extends Address {
  readonly op: "put" | "patch" | "delete";
  readonly body: string;
  readonly bytes: number;
  readonly isUpdate?: boolean;
  readonly writerSchema?: WriterSchema | undefined;
  /** Whether `body` lacks the attributes that a typed put keeps, which only the server can tell. */
  readonly isPartial?: boolean;
  /** The steps of a net write that no single operation can replace. */
  readonly parts?: readonly Write[];
}

/** The read set and the write set of one attempt. A method that throws changes nothing. */
export class TransactionBuffer {
  readonly #reads = new Map<string, Read>();
  readonly #writes = new Map<string, Write>();
  #bytes = 0;
  readonly #named = new Map<unknown, Address>();
  /** The writes as they were made, until they exceed the limits of a request. */
  readonly #steps: Write[] = [];
  #stepBytes = 0;
  /** The name under which a node has cached the first steps, and their number. */
  #cached: { readonly name: string; readonly count: number } | undefined;
  #hasDelete = false;
  /** Whether there was a delete since the server was last asked for the cascades. */
  mayHideCascades = false;
  /** Whether cascades or defaults could give the steps another effect than the net writes. */
  #dependsOnOrder = false;
  /** The read sets of statements, in the server's opaque form. */
  readonly statementReads = new Set<string>();
  readCount = 0;
  readonly #defersCascades: boolean;

  constructor(defersCascades = false) {
    this.#defersCascades = defersCascades;
  }

  /** Whether anything was written. */
  get hasWrites(): boolean {
    return this.#writes.size > 0;
  }

  /** Whether the reads may have straddled another transaction's commit, which one read by key cannot. */
  get mayBeInconsistent(): boolean {
    return this.#reads.size > 1 || this.statementReads.size > 0;
  }

  /** The version that was read: 0 if there was no entity, undefined if it was not read. */
  version(urn: Urn): number | undefined {
    return this.#reads.get(String(urn))?.version;
  }

  /** Whether `document` can be called without a read. */
  knows(urn: Urn): boolean {
    return this.#reads.has(String(urn)) || (this.#writes.has(String(urn)) && !this.isPatched(urn));
  }

  /** Whether the write of the entity is a patch, which needs it to exist. */
  isPatched(urn: Urn): boolean {
    return this.#writes.get(String(urn))?.op === "patch";
  }

  /** Whether only a statement can tell the whole document. */
  isPartial(urn: Urn): boolean {
    return this.#writes.get(String(urn))?.isPartial === true;
  }

  /** Throws TooLargeError if `count` more reads would exceed what a commit can validate. */
  checkRoomToRead(count: number): void {
    if (this.#reads.size + count > WRITES_MAX + CHECKS_MAX) {
      throw tooLarge(this.#reads.size + count, "entities read", WRITES_MAX + CHECKS_MAX);
    }
  }

  /** Records a read. Of several reads of one entity the first counts, so that reads are repeatable. */
  recordRead(read: Read): void {
    if (!this.#reads.has(String(read.urn))) {
      this.#reads.set(String(read.urn), read);
    }
  }

  /** Moves the reads of a missing collection to another model. Returns false if a write has already fixed its model. */
  changeModel({ namespace, name }: CollectionRef, model: string): boolean {
    const isWithin = ({ urn }: Read | Write): boolean => urn.namespace === namespace && urn.collection === name;
    const writes = [...this.#writes.values()].filter(isWithin);
    if (writes.some(({ urn }) => urn.model !== model)) {
      return false;
    }
    for (const read of [...this.#reads.values()].filter(isWithin)) {
      this.#reads.delete(String(read.urn));
      this.recordRead({ ...read, urn: new Urn(model, namespace, name, read.urn.uuid) });
    }
    return true;
  }

  /** Adds all writes of a statement, or throws TooLargeError. */
  recordStatementWrites(input: readonly StatementWrite[]): void {
    const writes = input.map((write) => ({ ...write, bytes: utf8Length(write.body) }));
    this.#setAll(writes);
    for (const write of writes) {
      this.#remember(write);
      this.#log(write);
    }
  }

  /** Records that the steps so far remove an entity, provided that it keeps its version. */
  recordCascade(urn: Urn, version: number): void {
    this.#reads.set(String(urn), { urn, version: this.version(urn) ?? version, document: null });
    const write = this.#writes.get(String(urn));
    if (write !== undefined) {
      this.#bytes -= write.bytes;
      this.#writes.set(String(urn), { urn, name: null, op: "delete", body: "", bytes: 0 });
    }
  }

  /** A known entity as the transaction sees it. Throws EntityNotFoundError if it was patched but does not exist. */
  document(address: Address): string | null {
    this.#remember(address);
    const write = this.#writes.get(String(address.urn));
    if (write !== undefined && write.op !== "patch") {
      return write.op === "put" ? write.body : null;
    }
    const stored = this.#reads.get(String(address.urn))?.document ?? null;
    if (write === undefined) {
      return stored;
    }
    if (stored === null) {
      throw nothingToPatch(address);
    }
    return applyPatch(stored, write.body);
  }

  /** Adds a put. A typed one keeps what its type does not declare, unless the entity `isNew`. */
  put(address: Address, document: string, writerSchema?: WriterSchema, isNew = false): void {
    const earlier = this.#writes.get(String(address.urn));
    const isAbsent = earlier === undefined ? isNew || this.version(address.urn) === 0 : earlier.op === "delete";
    this.#store(address, "put", document, undefined, {
      // As the net write, it must not bring back what the delete has removed.
      writerSchema: earlier?.op === "delete" ? writerSchema?.replacing : writerSchema,
      isPartial: writerSchema !== undefined && !isAbsent,
    });
  }

  /** Replaces any earlier write of the entity with a delete. */
  delete(address: Address): void {
    this.#store(address, "delete", "");
  }

  /** Adds a patch. Returns false if the entity must be read first; throws EntityNotFoundError. */
  patch(address: Address, changes: string): boolean {
    const { urn } = address;
    const earlier = this.#writes.get(String(urn));
    const current = this.knows(urn) ? this.document(address) : undefined;
    if (current === null) {
      throw nothingToPatch(address);
    }
    if (earlier?.op !== "put") {
      const composed = earlier === undefined ? changes : composePatches(earlier.body, changes);
      if (composed !== null) {
        this.#store(address, "patch", composed, changes);
        return true;
      }
    }
    if (current === undefined) {
      return false;
    }
    this.#store(address, "put", applyPatch(current, changes), changes, {
      writerSchema: earlier?.writerSchema,
      isPartial: earlier?.isPartial === true,
    });
    return true;
  }

  /** The writes, then a check for each entity that was only read. Throws TooLargeError. */
  operations(): CommitOperation[] {
    const checks = this.#unwritten();
    if (checks.length > CHECKS_MAX) {
      throw tooLarge(checks.length, "entities read but not written", CHECKS_MAX);
    }
    return [...this.#netWrites().map((write) => this.#operation(write.urn, write)), ...checks];
  }

  /** The mode of the commit: `steps` are sent as sequential, `operations` otherwise. */
  mode(): "sequential" | "collapsed" | undefined {
    if (!this.#dependsOnOrder || this.#defersCascades) {
      return undefined;
    }
    const count = this.#steps.length + this.#unwritten().length;
    return count > OPERATIONS_MAX || this.#stepBytes > BYTES_MAX ? "collapsed" : "sequential";
  }

  /** The operations of the commit, and its mode. Throws TooLargeError. */
  commit(): [CommitOperation[], string | undefined] {
    const [operations, mode] = [this.operations(), this.mode()];
    if (mode === "sequential") {
      return [this.steps(), mode];
    }
    const hasParts = this.#netWrites().length > this.#writes.size;
    if (hasParts && mode === "collapsed") {
      throw this.#stepBytes > BYTES_MAX
        ? tooLarge(this.#stepBytes, "bytes in steps whose order matters", BYTES_MAX)
        : tooLarge(this.#steps.length + this.#unwritten().length, "steps whose order matters", OPERATIONS_MAX);
    }
    return [operations, hasParts ? "sequential" : mode];
  }

  /** The net writes. Deletes come last if their cascades are deferred. */
  #netWrites(): Write[] {
    const writes = [...this.#writes.values()].flatMap((write) => write.parts ?? write);
    return this.#defersCascades && this.#dependsOnOrder
      ? writes.sort((a, b) => Number(a.op === "delete") - Number(b.op === "delete"))
      : writes;
  }

  /** Every write in the order made, then a check for each entity that was only read. */
  steps(): CommitOperation[] {
    return [...this.#steps.map((step) => this.#operation(step.urn, step)), ...this.#unwritten()];
  }

  /** The writes that a statement must see: the name of those that a node has cached, and the others. */
  writes(): { writeSet: string | undefined; operations: CommitOperation[] } {
    if (this.#defersCascades && this.#dependsOnOrder) {
      return { writeSet: undefined, operations: this.#netWrites().map((write) => this.#operation(write.urn, write)) };
    }
    const hasAllSteps = this.#steps.length <= OPERATIONS_MAX && this.#stepBytes <= BYTES_MAX;
    const writes = hasAllSteps ? this.#steps.slice(this.#cached?.count) : this.#netWrites();
    const operations = Array.from(writes, (write) => this.#operation(write.urn, write));
    return { writeSet: hasAllSteps ? this.#cached?.name : undefined, operations };
  }

  /** Records the name under which a node has cached all writes so far, or that none has. */
  recordWriteSet(name: string | undefined): void {
    this.#cached = name === undefined ? undefined : { name, count: this.#steps.length };
  }

  /** The entity of the first write. Statements are routed by it, so that they reach the node with the cache. */
  get firstWritten(): Urn | undefined {
    return this.#steps[0]?.urn;
  }

  /** The read and write sets, in the form that a reservation request uses. */
  footprint(): Record<"read" | "written" | "reads", string[]> {
    return { read: [...this.#reads.keys()], written: [...this.#writes.keys()], reads: [...this.statementReads] };
  }

  /** The address for a URN in an error, if the transaction used a name for it. */
  address(urn: unknown): Address | undefined {
    return this.#named.get(urn);
  }

  /** The `_key` of an entity that was read or written. */
  keyOf({ urn, name }: Address): string {
    return name ?? this.#writes.get(String(urn))?.name ?? this.#reads.get(String(urn))?.name ?? urn.uuid;
  }

  /** A check for each entity that was read. */
  checks(): CommitOperation[] {
    return Array.from(this.#reads.values(), ({ urn }) => this.#operation(urn));
  }

  /** The error for a condition that the entity, as it was read, does not meet. */
  preconditionFailed(address: Address, reason: string): ApiError {
    const version = this.version(address.urn) ?? 0;
    const detail = `${labelOf(address)} ${reason}.`;
    const problem = { code: "precondition_failed", title: "Precondition failed", detail };
    return localError(412, { ...problem, version: version === 0 ? null : version });
  }

  #unwritten(): CommitOperation[] {
    return this.checks().filter(({ urn }) => !this.#writes.has(String(urn)));
  }

  #remember(address: Address): void {
    if (address.name !== null) {
      this.#named.set(String(address.urn), address);
    }
  }

  /** Sets the net write of an entity; `changes` is the patch that has led to it, if any. */
  #store(
    address: Address,
    op: Write["op"],
    body: string,
    changes?: string,
    typed: Pick<Write, "writerSchema" | "isPartial"> = {},
  ): void {
    const { urn } = address;
    const earlier = this.#writes.get(String(urn));
    const bytes = utf8Length(body);
    const write = {
      urn,
      name: op === "put" ? (address.name ?? earlier?.name ?? null) : null,
      op,
      body,
      bytes,
      ...typed,
    };
    const step: Write =
      changes === undefined ? write : { urn, name: null, op: "patch", body: changes, bytes: utf8Length(changes) };
    const buildsOnEarlier = earlier !== undefined && typed.isPartial === true;
    // Of consecutive puts by one type, the last has all that the type declares.
    const parts = buildsOnEarlier ? [...(earlier.parts ?? [earlier])] : [];
    if (step.op === "put" && parts.at(-1)?.writerSchema === step.writerSchema) {
      parts.pop();
    }
    this.#setAll([buildsOnEarlier ? { ...write, parts: [...parts, step] } : write]);
    this.#remember(address);
    this.#dependsOnOrder ||= buildsOnEarlier || (changes !== undefined && earlier !== undefined);
    this.#log(step);
  }

  #setAll(writes: readonly Write[]): void {
    const net = new Map(writes.map((write) => [String(write.urn), write]));
    let count = this.#writes.size;
    let total = this.#bytes;
    for (const [urn, { bytes }] of net) {
      count += this.#writes.has(urn) ? 0 : 1;
      total += bytes - (this.#writes.get(urn)?.bytes ?? 0);
    }
    if (count > WRITES_MAX) {
      throw tooLarge(count, "writes", WRITES_MAX);
    }
    if (total > BYTES_MAX) {
      throw tooLarge(total, "bytes of documents", BYTES_MAX);
    }
    net.forEach((write, urn) => this.#writes.set(urn, write));
    this.#bytes = total;
  }

  #log(step: Write): void {
    if (this.#steps.length <= OPERATIONS_MAX && this.#stepBytes <= BYTES_MAX) {
      this.#steps.push(step);
    }
    this.#stepBytes += step.bytes;
    this.mayHideCascades ||= step.op === "delete" && !this.#defersCascades;
    this.#hasDelete ||= step.op === "delete";
    this.#dependsOnOrder ||= this.#hasDelete && this.#stepBytes > 0;
  }

  #operation(urn: Urn, write?: Write): CommitOperation {
    const version = this.version(urn);
    let members = '"op":"check"';
    if (write !== undefined && !(write.op === "delete" && version === 0 && !this.#dependsOnOrder)) {
      members = `"op":"${write.op}"`;
      members += write.body === "" ? "" : `,"doc":${write.body}`;
      members += write.name === null ? "" : `,"name":${JSON.stringify(write.name)}`;
      members += write.isUpdate === true ? ',"is_update":true' : "";
    }
    const condition = version === undefined ? "" : `,"if_match":${String(version)}`;
    return { urn, encoded: `{"urn":"${String(urn)}",${members}${condition}}`, writerSchema: write?.writerSchema };
  }
}

/** The error that the server would respond with, for a problem found before the commit. */
function localError(status: number, problem: Readonly<Record<string, unknown>>): ApiError {
  return apiError(status, { status, ...problem }, { attempts: 0, requestId: "-" });
}

/** An entity's label in messages: `users/alice`, or its URN if it has no name. */
function labelOf({ urn, name }: Address): string {
  return name === null ? String(urn) : `${urn.collection}/${name}`;
}

function nothingToPatch(address: Address): ApiError {
  const detail = `${labelOf(address)} is patched, but does not exist.`;
  return localError(404, { code: "entity_not_found", title: "Entity not found", detail });
}

function tooLarge(count: number, what: string, limit: number): ApiError {
  const detail = `The transaction has ${formatCount(count)} ${what} (limit ${formatCount(limit)}); split it into smaller ones.`;
  return localError(413, { code: "transaction_too_large", title: "Transaction too large", detail, limit });
}
