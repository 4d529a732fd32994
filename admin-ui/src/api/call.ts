/** Requests to the node that served the page, typed by the specification. No other host is ever asked. */

import { parse, stringify } from "@/values/json";
import { problemOf, Refused, Unanswered, Uncertain } from "./errors";
import type { components, paths } from "./spec";

export type Api = components["schemas"];

type Method = "get" | "put" | "post" | "delete";
type Path<M extends Method> = { [P in keyof paths]: paths[P][M] extends object ? P : never }[keyof paths];
type Json<T> = T extends { content: { "application/json": infer Body } } ? Body : never;
type Answer<O> = O extends { responses: infer R } ? Json<R[keyof R & (200 | 201 | 202)]> : never;
type Request<O> = O extends { parameters: infer P; requestBody?: infer B } ? P & Manner & { body?: Json<B> } : never;

interface Manner {
  /** The body as it is to be sent, instead of `body`. */
  raw?: string;
  signal?: AbortSignal;
  /** When to give up; null for work that the user can stop. */
  deadlineMs?: number | null;
  /** Send an Idempotency-Key. */
  once?: boolean;
  /** The request outlives the page. */
  keepalive?: boolean;
}

interface AnyRequest extends Manner {
  path?: Record<string, string | number>;
  query?: Record<string, string | number | boolean | undefined>;
  header?: Record<string, string>;
  body?: object;
}

interface Reply {
  text: string;
  headers: Headers;
}

const DEADLINE_MS = 15_000;

/** The last write, while nobody knows whether it happened. Repeated, it gets the same key. */
let unsettled: { request: string; key: string } | undefined;

/** Where a path of the API is; the page lives one level below it. */
export function address(path: string): URL {
  return new URL(`..${path}`, location.href);
}

/** Carries an operation out, and reads its answer. */
export async function call<M extends Method, P extends Path<M>>(
  method: M,
  path: P,
  request: Request<paths[P][M]>,
): Promise<Answer<paths[P][M]>> {
  return parse((await send(method, path, request)).text) as Answer<paths[P][M]>;
}

/** The same for who needs the answer as it came. */
export async function send<M extends Method, P extends Path<M>>(
  method: M,
  path: P,
  typed: Request<paths[P][M]>,
): Promise<Reply> {
  const request = typed as AnyRequest;
  const url = address(path.replace(/\{(\w+)\}/g, (_, name: string) => segment(String(request.path?.[name]))));
  for (const [name, value] of given(request.query ?? {})) url.searchParams.set(name, String(value));
  const body = request.raw ?? (request.body && stringify(Object.fromEntries(given(request.body))));
  const headers = new Headers(request.header);
  if (body !== undefined) headers.set("Content-Type", "application/json");
  const init = { method: method.toUpperCase(), headers, body };
  if (!request.once) return exchange(url, init, request);

  const identity = JSON.stringify([method, url, request.header, body]);
  const write = unsettled?.request === identity ? unsettled : { request: identity, key: crypto.randomUUID() };
  headers.set("Idempotency-Key", write.key);
  try {
    const reply = await exchange(url, init, request);
    unsettled = undefined;
    return reply;
  } catch (error) {
    if (!(error instanceof Unanswered) && problemOf(error)?.code !== "outcome_unknown") throw error;
    unsettled = write;
    throw new Uncertain("This may have been saved: no answer says so. Try again; it will not be done twice.", {
      cause: error,
    });
  }
}

function given(members: object): [string, unknown][] {
  return Object.entries(members).filter(([, value]) => value !== undefined);
}

function segment(value: string): string {
  // A browser resolves these however they are encoded, and the request would reach another operation.
  if (value === "." || value === "..") throw new Error(`"${value}" cannot be a name.`);
  return encodeURIComponent(value);
}

async function exchange(
  url: URL,
  init: RequestInit,
  { signal, keepalive, deadlineMs = DEADLINE_MS }: Manner,
): Promise<Reply> {
  const deadline = deadlineMs === null ? undefined : AbortSignal.timeout(deadlineMs);
  const either = AbortSignal.any([signal, deadline].filter((one) => one !== undefined));
  let response: Response, text: string;
  try {
    response = await fetch(url, { ...init, signal: either, keepalive, cache: "no-store" });
    text = await response.text();
  } catch (cause) {
    signal?.throwIfAborted();
    throw new Unanswered(`${url.host} does not answer${deadline?.aborted ? " in time" : ""}.`, { cause });
  }
  if (response.ok) return { text, headers: response.headers };
  if (response.headers.get("Content-Type")?.includes("problem+json")) throw new Refused(parse(text) as Api["Problem"]);
  throw new Unanswered(`Something in front of ${url.host} has answered in its place, with status ${response.status}.`);
}
