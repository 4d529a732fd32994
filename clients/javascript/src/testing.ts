/**
 * Test utilities: a temporary local node, and a fake transport.
 *
 * ```ts
 * import { ThemisClient } from "themis-js";
 * import { LocalNode } from "themis-js/testing";
 *
 * const node = await LocalNode.start(); // `await node.stop()` deletes its data
 * const client = new ThemisClient(node.url);
 * ```
 *
 * `FakeTransport` needs no server at all:
 *
 * ```ts
 * import { ThemisClient } from "themis-js";
 * import { FakeTransport, jsonResponse } from "themis-js/testing";
 *
 * const transport = new FakeTransport(() => jsonResponse(200, { name: "Alice" }, { etag: '"1"' }));
 * const client = new ThemisClient({ endpoints: ["http://fake:8080"], transport });
 * await client.get("document", "users", uuid); // { name: "Alice" }
 * transport.requests.at(-1)?.method; // "GET"
 * ```
 *
 * Throw a `TransportFailure` from the handler to simulate a network failure, or never resolve to simulate a hung
 * server. GET /topology gets a 404 without reaching the handler, so the client uses its configured endpoints; pass
 * `topology: true` to handle it yourself.
 *
 * @module
 */

import type { FailureKind } from "./base/errors.js";
import { TIMED_OUT, withTimeout } from "./base/wait.js";
import {
  type Endpoint,
  type SendOptions,
  type Transport,
  TransportFailure,
  type TransportFailureOptions,
  TransportRequest,
  type TransportResponse,
} from "./transport/message.js";

export { LocalNode } from "./platform/local_node.js";
export { TransportFailure, TransportRequest };
export type { Endpoint, FailureKind, SendOptions, Transport, TransportFailureOptions, TransportResponse };

/** Handles one request to a FakeTransport. */
export type AnswerRequest = (request: TransportRequest) => TransportResponse | Promise<TransportResponse>;

/** Options of a FakeTransport. */
export interface FakeTransportOptions {
  /** Whether the handler also receives GET /topology. Default: false. */
  readonly topology?: boolean;
}

/** A transport that records requests and passes them to a handler. */
export class FakeTransport implements Transport {
  /** The recorded requests, excluding those that did not reach the handler. */
  readonly requests: TransportRequest[] = [];
  /** Whether the client was closed. */
  closed = false;
  readonly #handler: AnswerRequest;
  readonly #topology: boolean;

  /**
   * Create a fake transport.
   *
   * @param handler Returns the response to a request, or throws a TransportFailure.
   * @param options Whether the handler also receives GET /topology.
   */
  constructor(handler: AnswerRequest, { topology = false }: FakeTransportOptions = {}) {
    this.#handler = handler;
    this.#topology = topology;
  }

  /** Record a request and pass it to the handler. */
  async send(request: TransportRequest, { timeoutMs, signal }: SendOptions): Promise<TransportResponse> {
    if (!this.#topology && request.target === "/topology") {
      return { status: 404, headers: {}, body: new Uint8Array() };
    }
    // Copy the headers, which the next attempt mutates.
    const { method, endpoint, target, headers, body } = request;
    this.requests.push(new TransportRequest(method, endpoint, target, { ...headers }, body));
    // A handler that never resolves simulates a hung server.
    const response = await withTimeout(Promise.resolve(this.#handler(request)), timeoutMs, signal);
    if (response === TIMED_OUT) {
      throw new TransportFailure("timeout", "timed out waiting for the response", { sent: true });
    }
    return response;
  }

  /** Mark the transport as closed. */
  close(): void {
    this.closed = true;
  }
}

/** Build a JSON response. */
export function jsonResponse(
  status: number,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): TransportResponse {
  return {
    status,
    headers: { "content-type": "application/json", ...lowerCaseNames(headers) },
    body: new TextEncoder().encode(JSON.stringify(body)),
  };
}

/** Options of `problemResponse`. */
export interface ProblemOptions {
  /** Whether the same request may be sent again; false by default. */
  readonly retryable?: boolean;
  /** Seconds of a Retry-After header. */
  readonly retryAfterS?: number;
  /** Additional fields, such as `version` or `owner`. */
  readonly members?: Readonly<Record<string, unknown>>;
  /** Additional headers. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** Build an error response (RFC 9457). */
export function problemResponse(status: number, code: string, options: ProblemOptions = {}): TransportResponse {
  const { retryable = false, retryAfterS, members = {}, headers = {} } = options;
  const title = code.charAt(0).toUpperCase() + code.slice(1).replaceAll("_", " ");
  const type = `https://themisdb.dev/errors/${code}`;
  const wait = retryAfterS === undefined ? {} : { retry_after_s: retryAfterS };
  const response = jsonResponse(status, { type, title, status, detail: "", code, retryable, ...wait, ...members });
  return {
    ...response,
    headers: {
      "content-type": "application/problem+json",
      ...(retryAfterS === undefined ? {} : { "retry-after": String(retryAfterS) }),
      ...lowerCaseNames(headers),
    },
  };
}

function lowerCaseNames(headers: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}
