/** The requests for the statements, snapshots and reservations of a transaction. */

import type { TransactionEffects, TransactionHandle, TransactionRetry } from "../_generated/models.js";
import { isTransactionEffects, isTransactionHandle } from "../_generated/shapes.js";
import { ApiError } from "../base/errors.js";
import { decodeReply, invoke, invokeRaw, namespaceOf } from "../core/calls.js";
import type { CallReply, ClientCore } from "../core/core.js";
import type { CallOptions } from "../core/options.js";
import { keyHalves } from "../keys/placement.js";
import { Urn } from "../keys/urn.js";
import { encodeQuery, query, type QueryOptions, type QueryParams, type QueryResult } from "../operations/queries.js";
import { ignoreSdkError, RELEASE_TIMEOUT_MS } from "../operations/transaction_tokens.js";
import { decodeUtf8 } from "../values/json.js";
import { itemsOf, membersOf } from "../values/merge_patch.js";
import { encodeOperations, type StatementWrite, type TransactionBuffer } from "./transaction_buffer.js";

/** A statement, encoded at once because its caller may change the parameters while it waits for its turn. */
export class Statement {
  readonly #core: ClientCore;
  readonly #text: string;
  readonly #options: QueryOptions;
  readonly #encoded: string;

  /** `encoded` is the `statement`, `read` or `write` field of the request, with its name. */
  constructor(core: ClientCore, text: string, encoded: string, options: QueryOptions) {
    this.#core = core;
    this.#text = text;
    this.#options = { ...options, consistency: "strong" };
    this.#encoded = encoded;
  }

  static ofQuery(core: ClientCore, text: string, params: QueryParams, options: QueryOptions): Statement {
    const encoded = encodeQuery(core, text, params, { ...options, consistency: "strong" });
    return new Statement(core, text, `"statement":${encoded}`, options);
  }

  /**
   * Runs the statement and adds its effects to the buffer, if there is one. If it fails it adds its reads,
   * because the caller may act on the error, but none of its writes. So it does if `accept` throws.
   */
  async run<T>(
    buffer: TransactionBuffer | null,
    token: string | undefined,
    accept?: (result: QueryResult) => void,
  ): Promise<QueryResult<T>> {
    let writes: StatementWrite[] = [];
    const result = await query<T>(this.#core, this.#text, {}, this.#options, async () => {
      const reply = await this.#send(buffer, token);
      writes = buffer === null ? [] : recordReads(this.#core, reply, buffer);
      return reply;
    });
    accept?.(result);
    buffer?.recordStatementWrites(writes);
    return result;
  }

  async #send(buffer: TransactionBuffer | null, token: string | undefined): Promise<CallReply> {
    let members = token === undefined ? "" : `,"token":${JSON.stringify(token)}`;
    const { writeSet, operations = [] } = buffer?.writes() ?? {};
    if (buffer !== null) {
      members += `,${encodeOperations(operations)}`;
      members += `,"read_count":${String(buffer.readCount)}`;
      members += writeSet === undefined ? "" : `,"write_set":${JSON.stringify(writeSet)}`;
    }
    const first = buffer?.firstWritten;
    const call = {
      headers: { "Content-Type": "application/json" },
      body: `{${this.#encoded}${members}}`,
      namespace: namespaceOf(this.#core, this.#options.namespace),
      query: this.#text,
      ...(first === undefined ? {} : { hash: keyHalves(first.uuid) }),
    };
    try {
      return await invokeRaw(this.#core, "queryInTransaction", this.#options, {}, call);
    } catch (error) {
      if (error instanceof ApiError && error.code === "write_set_unknown" && writeSet !== undefined) {
        buffer?.recordWriteSet(undefined);
        return this.#send(buffer, token);
      }
      if (error instanceof ApiError && typeof error.problem["reads"] === "string") {
        buffer?.statementReads.add(error.problem["reads"]);
      }
      throw error;
    }
  }
}

/** Reserves what the last attempt used. There is no token if that fails: a rerun is correct without it. */
export async function reserve(
  core: ClientCore,
  retry: TransactionRetry,
  options: CallOptions,
): Promise<TransactionHandle> {
  // Like a query, it may wait long on a healthy node.
  const call = { namespace: core.options.namespace, retriesMax: 0, query: "" };
  const handle = invoke(core, "beginTransaction", isTransactionHandle, options, { body: { retry } }, call);
  return (await handle.catch(ignoreSdkError)) ?? {};
}

/** Renews the lease of a reservation, and returns whether that succeeded. */
export async function renew(core: ClientCore, token: string): Promise<boolean> {
  const call = { namespace: core.options.namespace, retriesMax: 0 };
  const reply = invokeRaw(core, "renewTransaction", { timeout: RELEASE_TIMEOUT_MS }, { body: { token } }, call);
  return (await reply.catch(ignoreSdkError)) !== undefined;
}

/** Records what a statement has read, and returns its writes. Their documents are not parsed, which would round. */
function recordReads(core: ClientCore, reply: CallReply, buffer: TransactionBuffer): StatementWrite[] {
  const hasEffects = (value: unknown): value is { transaction: TransactionEffects } =>
    isTransactionEffects((value as { transaction?: unknown } | null)?.transaction);
  const { transaction } = decodeReply(core, reply, hasEffects, "statement result");
  const { reads, read_count: readCount, write_set: writeSet, writes } = transaction;
  buffer.recordWriteSet(writeSet);
  if (reads !== undefined) {
    buffer.statementReads.add(reads);
  }
  buffer.readCount = readCount;
  if (writes.length === 0) {
    return [];
  }
  const member = (text: string | undefined, name: string): string => membersOf(text ?? "").get(name) ?? "";
  const encoded = itemsOf(member(member(decodeUtf8(reply.response.body), "transaction"), "writes"));
  return writes.map(({ op, urn, name, is_update: isUpdate }, at) => ({
    op: op === "delete" ? "delete" : "put",
    urn: Urn.parse(urn),
    name: name ?? null,
    body: member(encoded[at], "doc"),
    isUpdate: isUpdate === true,
  }));
}

/** Whether a request gave up waiting for another transaction. */
export function isLockTimeout(error: unknown): error is ApiError & { readonly code: "lock_timeout" } {
  return error instanceof ApiError && error.code === "lock_timeout";
}
