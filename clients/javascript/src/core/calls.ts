/**
 * Generic calls: encodes arguments as a request, and decodes the response.
 *
 * The generated methods (`_generated/methods.ts`) and many hand-written ones use these. The operation table says where
 * a call is routed and whether it may be retried.
 */

import { type Operation, type OperationId, OPERATIONS } from "../_generated/operations.js";
import { apiError } from "../base/error_classes.js";
import { EncodingError } from "../base/errors.js";
import { newIdempotencyKey } from "../base/ids.js";
import type { Shape } from "../base/shapes.js";
import { checkIdempotencyKey, checkName, checkSignal, checkTimeout } from "../base/validation.js";
import { type ReadConsistency, STRONG } from "../routing/consistency.js";
import { SESSION_HEADER } from "../routing/session.js";
import type { DecimalDecoding } from "../values/exact_json_reader.js";
import { arrayMatchingOf, encodeFilter } from "../values/filters.js";
import { decodeJson, decodeUtf8, encodeStrict } from "../values/json.js";
import { type Call, type CallReply, type ClientCore, perform } from "./core.js";
import type {
  CallOptions,
  DataWriteOptions,
  IdempotencyKey,
  NamespaceOption,
  OnWriteOption,
  ReadOptions,
  WriteInfo,
} from "./options.js";

const PAGE_SIZE = 1000;
/** The fields in which responses carry documents. */
export const DOCUMENT_FIELDS = ["doc", "document", "before"];
/** The operations whose responses carry the application's values in other fields. */
const VALUE_FIELDS: Partial<Record<OperationId, readonly string[]>> = {
  listDetachedQueryRows: ["items"],
  search: ["document", "facets", "bind_vars"],
};

/** The options that most operations share. */
export interface InvokeOptions extends ReadOptions, DataWriteOptions, NamespaceOption {}

/** The parts of a request. Undefined values are omitted. */
export interface RequestParts {
  /** Path parameters. `namespace` defaults to that of the call or the client. */
  readonly path?: Readonly<Record<string, string>>;
  /** Query parameters. */
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** Fields of the JSON body. */
  readonly body?: Readonly<Record<string, unknown>>;
}

/** Runs an operation and decodes its response. `overrides` replaces fields of the call. */
export async function invoke<T>(
  core: ClientCore,
  operationId: OperationId,
  shape: Shape<T>,
  options: InvokeOptions,
  parts: RequestParts = {},
  overrides: Partial<Call> = {},
): Promise<T> {
  const reply = await (operationId === "search"
    ? invokeSearch(core, options, parts)
    : invokeRaw(core, operationId, options, parts, overrides));
  reportWrite(options, writeOf(reply));
  const decimals = decimalsIn(core, VALUE_FIELDS[operationId] ?? DOCUMENT_FIELDS);
  return decodeReply(core, reply, shape, `${operationId} response`, decimals);
}

/** The write that a response acknowledges; undefined if it names none. */
export function writeOf({ response: { headers } }: CallReply): WriteInfo | undefined {
  const writeId = headers["themis-write-id"];
  return writeId === undefined ? undefined : { writeId, undoable: headers["themis-undoable"] !== "false" };
}

/** Tells the caller of a write, if there was one. */
export function reportWrite({ onWrite }: OnWriteOption, write: WriteInfo | undefined): void {
  if (write !== undefined) {
    onWrite?.(write);
  }
}

/** Runs an operation and returns the raw response. */
export async function invokeRaw(
  core: ClientCore,
  operationId: OperationId,
  options: InvokeOptions,
  parts: RequestParts,
  overrides: Partial<Call>,
): Promise<CallReply> {
  const operation = OPERATIONS[operationId];
  const key = operation.isKeyed ? keyHeader(core, options.idempotencyKey) : {};
  const read = operation.isRead ? core.options.read.withOverrides(options) : STRONG;
  const body = operationId === "vectorSearch" ? withEncodedFilter(parts.body) : parts.body;
  const namespace = operation.path.includes("{namespace}")
    ? (parts.path?.["namespace"] ?? namespaceOf(core, options.namespace))
    : body?.["namespace"];
  return perform(core, {
    operation,
    target: targetOf(core, operation, parts, options, read),
    ...limitsOf(core, options),
    headers: body === undefined ? key : { ...key, "Content-Type": "application/json" },
    body: body === undefined ? "" : encodeStrict(omitUndefined(body)),
    repeatable: operation.idempotent || "Idempotency-Key" in key,
    read,
    namespace: typeof namespace === "string" ? namespace : undefined,
    ...overrides,
  });
}

function withEncodedFilter(body: RequestParts["body"]): RequestParts["body"] {
  const filter = body?.["filter"] ?? null;
  const matching = arrayMatchingOf(body?.["array_matching"], filter !== null);
  return filter === null ? body : { ...body, filter: encodeFilter(filter), array_matching: matching };
}

/** A search reads like a `find`: with the client's consistency, and for as long as a query. */
function invokeSearch(core: ClientCore, options: InvokeOptions, { body }: RequestParts): Promise<CallReply> {
  const { read, headers } = sessionRead(core, options);
  const parts = {
    body: { ...withEncodedFilter(body), consistency: read.consistency, max_lag_ms: read.maxLagMs },
  };
  return invokeRaw(core, "search", options, parts, { query: "", headers, anyReplica: read.anyReplica });
}

/** The effective consistency of a read of many shards, and the request headers with the session. */
export function sessionRead(
  core: ClientCore,
  options: ReadOptions,
): { read: ReadConsistency; headers: Record<string, string> } {
  let read = core.options.read.withOverrides(options);
  const headers: Record<string, string> = { "Content-Type": "application/json" };
  const seen = read.anyReplica && core.session !== null ? core.session.fullHeader() : "";
  if (seen === null) {
    // The session is too large for a header, so upgrade to a strong read.
    read = read.withOverrides({ consistency: "strong" });
  } else if (seen !== "") {
    headers[SESSION_HEADER] = seen;
  }
  return { read, headers };
}

/** Fetches all pages of a listing within one timeout. */
export async function invokePaged<T>(
  core: ClientCore,
  operationId: OperationId,
  shape: Shape<{ readonly items: readonly T[]; readonly cursor?: string }>,
  options: InvokeOptions,
  parts: RequestParts = {},
): Promise<T[]> {
  const began = core.runtime.clock();
  const found: T[] = [];
  let cursor: string | undefined;
  do {
    const query = { ...parts.query, limit: PAGE_SIZE, cursor };
    const page = await invoke(core, operationId, shape, options, { ...parts, query }, { began });
    found.push(...page.items);
    ({ cursor } = page);
  } while (cursor !== undefined);
  return found;
}

/** How a listing is paged. */
export interface Paging {
  readonly pageSize: number;
  /** The query parameter that asks for a page. */
  readonly parameter: string;
  /** The member of a page that has the parameter's next value. */
  readonly next: string;
}

/** Iterates over a listing. Pages are fetched on demand, each with its own timeout. */
export async function* iteratePages<T>(
  core: ClientCore,
  operationId: OperationId,
  shape: Shape<{ readonly items: readonly T[]; readonly missing?: readonly string[] }>,
  options: InvokeOptions,
  { pageSize, parameter, next }: Paging,
  parts: RequestParts = {},
): AsyncIterableIterator<T> {
  core.work.admit();
  let token: string | undefined;
  do {
    const query = { ...parts.query, limit: pageSize, [parameter]: token };
    const page = await invoke(core, operationId, shape, options, { ...parts, query });
    yield* page.items;
    if (page.missing !== undefined && page.missing.length > 0) {
      const detail = `the listing lacks the items of ${page.missing.join(", ")}, which did not respond: try again`;
      throw apiError(503, { code: "node_unreachable", detail }, { attempts: 1, requestId: "-" }, true);
    }
    token = Reflect.get(page, next) as string | undefined;
  } while (token !== undefined);
}

function targetOf(
  core: ClientCore,
  operation: Operation,
  parts: RequestParts,
  { namespace }: NamespaceOption,
  read: ReadConsistency,
): string {
  const parameters = { namespace: namespaceOf(core, namespace), ...parts.path };
  const path = operation.path.replace(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent((parameters as Record<string, string>)[name] ?? ""),
  );
  const query = Object.entries(omitUndefined(parts.query ?? {})).map(
    ([name, value]) => `${name}=${encodeURIComponent(String(value))}`,
  );
  return withQuery(path, [...query, ...read.parameters]);
}

/** Appends query parameters to a path. */
export function withQuery(path: string, parameters: readonly string[]): string {
  return parameters.length === 0 ? path : `${path}?${parameters.join("&")}`;
}

/** The namespace of a call: its own, or the client's. */
export function namespaceOf(core: ClientCore, namespace: string | undefined): string {
  return namespace === undefined ? core.options.namespace : checkName(namespace, "namespace");
}

/** Drops undefined fields, including those of a nested `options` object. */
export function omitUndefined(members: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const found: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(members)) {
    if (value !== undefined) {
      found[name] = name === "options" ? omitUndefined(value as Record<string, unknown>) : value;
    }
  }
  return found;
}

/** Hides secret fields from Node's `console.log`. Property access and JSON are unaffected. */
export function withoutSecrets<T extends object>(reply: T, ...secrets: (keyof T)[]): T {
  const shown = { ...reply, ...Object.fromEntries(secrets.map((name) => [name, "..."])) };
  return Object.defineProperty(reply, Symbol.for("nodejs.util.inspect.custom"), { value: () => shown });
}

/** The validated timeout and abort signal of a call. */
export function limitsOf(core: ClientCore, { timeout, signal }: CallOptions): Pick<Call, "timeoutMs" | "signal"> {
  return {
    timeoutMs: timeout === undefined ? core.options.timeoutMs : checkTimeout(timeout),
    signal: checkSignal(signal),
  };
}

/** Whether neither the call nor the client sets a timeout. */
export function hasDefaultTimeout(core: ClientCore, { timeout }: CallOptions): boolean {
  return timeout === undefined && core.options.hasDefaultTimeout;
}

/** The Idempotency-Key of one logical write: the caller's, a new one, or none. */
export function keyHeader(core: ClientCore, key: IdempotencyKey | undefined): Record<string, string> {
  if (key === undefined) {
    return core.options.idempotencyKeys ? { "Idempotency-Key": newIdempotencyKey() } : {};
  }
  return key === false ? {} : { "Idempotency-Key": checkIdempotencyKey(key) };
}

/** Applies the client's `parseDecimal` within these fields of a response; everywhere for null. */
export function decimalsIn(core: ClientCore, within: readonly string[] | null): DecimalDecoding {
  return { parse: core.options.parseDecimal, within };
}

/** Decodes a response body and validates its shape. */
export function decodeReply<T>(
  core: ClientCore,
  reply: CallReply,
  shape: Shape<T>,
  what: string,
  decimals = decimalsIn(core, DOCUMENT_FIELDS),
): T {
  let value: unknown;
  try {
    value = decodeJson(decodeUtf8(reply.response.body), decimals);
  } catch (error) {
    if (error instanceof EncodingError) {
      throw error;
    }
    // The parser's message could leak document contents.
    throw reply.malformed("its body is not valid JSON");
  }
  if (!shape(value)) {
    throw reply.malformed(`its body is not a valid ${what}`);
  }
  return value;
}
