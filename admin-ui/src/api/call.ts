/** Typed requests to the node that served the page. No other host is contacted. */

import { parseResponse, stringify } from "@/values/json";
import { problemOf, ApiError, NoResponseError, NoSessionError, OutcomeUnknownError } from "./errors";
import { lock, useSession } from "./session";
import type { components, paths } from "./spec";

export type Api = components["schemas"];

type Method = "get" | "put" | "post" | "patch" | "delete";
type Path<M extends Method> = { [P in keyof paths]: paths[P][M] extends object ? P : never }[keyof paths];
type Json<T> = T extends { content: { "application/json": infer Body } } ? Body : never;
type ResponseBody<O> = O extends { responses: infer R } ? Json<R[keyof R & (200 | 201 | 202)]> : never;
type Request<O> = O extends { parameters: infer P; requestBody?: infer B }
  ? P & RequestOptions & { body?: Json<B> }
  : never;

interface RequestOptions {
  /** A raw body, instead of `body`. */
  raw?: string;
  signal?: AbortSignal;
  /** The timeout; null for work that the user can cancel. */
  deadlineMs?: number | null;
  /** Send an Idempotency-Key. */
  once?: boolean;
  /** The request outlives the page. */
  keepalive?: boolean;
  /** For whom the request acts. Its text must be ASCII. */
  actAs?: object;
  /** Overrides the session's token, and works without a session. Null sends no token. */
  token?: string | null;
}

interface AnyRequest extends RequestOptions {
  path?: Record<string, string | number>;
  query?: Record<string, string | number | boolean | undefined>;
  header?: Record<string, string>;
  body?: object;
}

type Init = RequestInit & { headers: Headers };

interface Reply {
  text: string;
  headers: Headers;
}

const DEADLINE_MS = 15_000;

/** The last write, while its outcome is unknown. A retry reuses its idempotency key. */
let unconfirmedWrite: { request: string; key: string } | undefined;

/** The URL of an API path; the page is served one level below the API. */
export function address(path: string): URL {
  return new URL(`..${path}`, location.href);
}

/** Sends a request and parses its response. */
export async function call<M extends Method, P extends Path<M>>(
  method: M,
  path: P,
  request: Request<paths[P][M]>,
): Promise<ResponseBody<paths[P][M]>> {
  return parseResponse((await send(method, path, request)).text) as ResponseBody<paths[P][M]>;
}

/** Sends a request and returns the raw response. */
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
  if (request.actAs) headers.set("Themis-Act-As", stringify(request.actAs));
  if (body !== undefined) headers.set("Content-Type", "application/json");
  const init = { method: method.toUpperCase(), headers, body };
  if (!request.once) return exchange(url, init, request);

  const identity = JSON.stringify([method, url, request.header, body]);
  const write =
    unconfirmedWrite?.request === identity ? unconfirmedWrite : { request: identity, key: crypto.randomUUID() };
  headers.set("Idempotency-Key", write.key);
  try {
    const reply = await exchange(url, init, request);
    unconfirmedWrite = undefined;
    return reply;
  } catch (error) {
    if (!(error instanceof NoResponseError) && problemOf(error)?.code !== "outcome_unknown") throw error;
    unconfirmedWrite = write;
    throw new OutcomeUnknownError(
      "This may have been saved: the node did not confirm it. Try again; it will not be applied twice.",
      {
        cause: error,
      },
    );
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

/** Sends a request with the session's token. Once that is refused, nothing is sent until the next login. */
async function exchange(url: URL, init: Init, options: RequestOptions): Promise<Reply> {
  if (options.token !== undefined) return transmit(url, init, options);
  const { token, phase } = useSession.getState();
  if (phase !== "active") throw new NoSessionError();
  try {
    return await transmit(url, init, { ...options, token });
  } catch (error) {
    if (problemOf(error)?.code !== "unauthenticated") throw error;
    lock(token);
    throw new NoSessionError();
  }
}

async function transmit(
  url: URL,
  init: Init,
  { signal, keepalive, token, deadlineMs = DEADLINE_MS }: RequestOptions,
): Promise<Reply> {
  if (token) init.headers.set("Authorization", `Bearer ${token}`);
  const deadline = deadlineMs === null ? undefined : AbortSignal.timeout(deadlineMs);
  const either = AbortSignal.any([signal, deadline].filter((one) => one !== undefined));
  let response: Response, text: string;
  try {
    response = await fetch(url, { ...init, signal: either, keepalive, cache: "no-store" });
    text = await response.text();
  } catch (cause) {
    signal?.throwIfAborted();
    throw new NoResponseError(`${url.host} does not answer${deadline?.aborted ? " in time" : ""}.`, { cause });
  }
  if (response.ok) return { text, headers: response.headers };
  if (response.headers.get("Content-Type")?.includes("problem+json"))
    throw new ApiError(parseResponse(text) as Api["Problem"]);
  throw new NoResponseError(`A proxy in front of ${url.host} responded with status ${response.status}.`);
}
