/**
 * Generic calls: encodes arguments as a request, and decodes the response.
 *
 * The generated methods (`_generated/methods.ts`) and many hand-written ones use these. The operation table says where
 * a
 * call is routed and whether it may be retried.
 */

import { type Operation, type OperationId, OPERATIONS } from "./_generated/operations.js";
import { type Answer, type Call, type Core, perform } from "./core.js";
import { type Freshness, STRONG } from "./freshness.js";
import { newId } from "./ids.js";
import { decodeJson, decodeUtf8, encodeDocument } from "./json.js";
import {
  type CallOptions,
  checkIdempotencyKey,
  checkName,
  checkSignal,
  checkTimeout,
  type IdempotencyKey,
  type NamespaceOption,
  type ReadOptions,
  type WriteOptions,
} from "./options.js";
import type { Shape } from "./shapes.js";

const PAGE_SIZE = 1000;

/** What a call takes of the options that many have alike. */
export interface AskOptions extends ReadOptions, WriteOptions, NamespaceOption {}

/** The parts of a request; what is undefined is left out. */
export interface CallResult {
  /** Parameters of the path. That of the namespace is the call's or the client's, where it has more behind it. */
  readonly path?: Readonly<Record<string, string>>;
  /** Parameters of the query. */
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** Members of the body. */
  readonly body?: Readonly<Record<string, unknown>>;
}

/** Carry out an operation and decode its answer; `more` is what its call has beyond what that takes. */
export async function ask<T>(
  core: Core,
  operationId: OperationId,
  shape: Shape<T>,
  options: AskOptions,
  asked: CallResult = {},
  more: Partial<Call> = {},
): Promise<T> {
  const answer = await answered(core, operationId, options, asked, more);
  return decoded(core, answer, shape, `answer to ${operationId}`);
}

/** Carry out an operation. */
export async function answered(
  core: Core,
  operationId: OperationId,
  options: AskOptions,
  asked: CallResult,
  more: Partial<Call>,
): Promise<Answer> {
  const operation = OPERATIONS[operationId];
  const key = operation.isKeyed ? keyHeader(core, options.idempotencyKey) : {};
  const read = operation.isRead ? core.options.read.under(options) : STRONG;
  const { body } = asked;
  const namespace = operation.path.includes("{namespace}")
    ? (asked.path?.["namespace"] ?? namespaceOf(core, options.namespace))
    : body?.["namespace"];
  return perform(core, {
    operation,
    target: targetOf(core, operation, asked, options, read),
    ...limitsOf(core, options),
    headers: body === undefined ? key : { ...key, "Content-Type": "application/json" },
    body: body === undefined ? "" : encodeDocument(given(body), core.options.formats),
    repeatable: operation.idempotent || "Idempotency-Key" in key,
    read,
    namespace: typeof namespace === "string" ? namespace : undefined,
    ...more,
  });
}

/** Ask for all pages of a listing; the timeout is that of the whole. */
export async function askAll<T>(
  core: Core,
  operationId: OperationId,
  shape: Shape<{ readonly items: readonly T[]; readonly cursor?: string }>,
  options: AskOptions,
  asked: CallResult = {},
): Promise<T[]> {
  const began = core.world.clock();
  const found: T[] = [];
  let cursor: string | undefined;
  do {
    const query = { ...asked.query, limit: PAGE_SIZE, cursor };
    const page = await ask(core, operationId, shape, options, { ...asked, query }, { began });
    found.push(...page.items);
    ({ cursor } = page);
  } while (cursor !== undefined);
  return found;
}

function targetOf(
  core: Core,
  operation: Operation,
  asked: CallResult,
  { namespace }: NamespaceOption,
  read: Freshness,
): string {
  const of = { namespace: namespaceOf(core, namespace), ...asked.path };
  const path = operation.path.replace(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent((of as Record<string, string>)[name] ?? ""),
  );
  const query = Object.entries(given(asked.query ?? {})).map(
    ([name, value]) => `${name}=${encodeURIComponent(String(value))}`,
  );
  return withQuery(path, [...query, ...read.parameters]);
}

/** A path with its query, if any. */
export function withQuery(path: string, parameters: readonly string[]): string {
  return parameters.length === 0 ? path : `${path}?${parameters.join("&")}`;
}

/** The namespace of a call: its own, or the client's. */
export function namespaceOf(core: Core, namespace: string | undefined): string {
  return namespace === undefined ? core.options.namespace : checkName(namespace, "namespace");
}

/** The members that are there; of a body's `options`, likewise. */
export function given(members: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const found: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(members)) {
    if (value !== undefined) {
      found[name] = name === "options" ? given(value as Record<string, unknown>) : value;
    }
  }
  return found;
}

/** Keep secrets out of what `console.log` shows of an answer in Node; reading and JSON have them as before. */
export function withoutSecrets<T extends object>(answer: T, ...secrets: (keyof T)[]): T {
  const shown = { ...answer, ...Object.fromEntries(secrets.map((name) => [name, "..."])) };
  return Object.defineProperty(answer, Symbol.for("nodejs.util.inspect.custom"), { value: () => shown });
}

/** What ends a call early: its own time limit, or the client's, and its signal. */
export function limitsOf(core: Core, { timeout, signal }: CallOptions): Pick<Call, "timeoutMs" | "signal"> {
  return {
    timeoutMs: timeout === undefined ? core.options.timeoutMs : checkTimeout(timeout),
    signal: checkSignal(signal),
  };
}

/** The Idempotency-Key of one logical write: the caller's, a new one, or none. */
export function keyHeader(core: Core, key: IdempotencyKey | undefined): Record<string, string> {
  if (key === undefined) {
    return core.options.idempotencyKeys ? { "Idempotency-Key": newId() } : {};
  }
  return key === false ? {} : { "Idempotency-Key": checkIdempotencyKey(key) };
}

/** The body of an answer as one of the specification's records. */
export function decoded<T>(core: Core, answer: Answer, shape: Shape<T>, what: string): T {
  let value: unknown;
  try {
    value = decodeJson(decodeUtf8(answer.response.body), core.options.integers);
  } catch {
    // What the parser says would repeat the data.
    throw answer.malformed("its body is no JSON");
  }
  if (!shape(value)) {
    throw answer.malformed(`its body is no ${what}`);
  }
  return value;
}
