/**
 * The `fetch` transport, the default in browsers. It also works in Node, where NodeTransport is faster.
 *
 * A page cannot choose certificates, the connection count or the User-Agent. It also cannot tell whether a failed
 * request reached the server, so every failure counts as possibly sent. `fetch` itself repeats a request once after a
 * 421 (Fetch standard, HTTP-network-or-cache fetch).
 *
 * `fetch` treats both cookies and TLS client certificates as "credentials", so omitting them would break mutual TLS. By
 * default they are sent only to the page's own origin.
 */

import { checkChoice, checkCount, checkOptionNames } from "../base/validation.js";
import { onAbort, reasonOf, TIMED_OUT } from "../base/wait.js";
import {
  type SendOptions,
  type Transport,
  TransportFailure,
  type TransportRequest,
  type TransportResponse,
} from "./message.js";
import { Semaphore } from "./semaphore.js";

const RESPONSE_BYTES_MAX = 256 * 1024 * 1024;
const CREDENTIALS: readonly RequestCredentials[] = ["same-origin", "include", "omit"];
// Error codes of undici (Node's fetch) that mean that nothing was sent.
const NOT_CONNECTED: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "ENOTFOUND",
  "EAI_AGAIN",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "UND_ERR_CONNECT_TIMEOUT",
]);

/** Options of `FetchTransport`. */
export interface FetchTransportOptions {
  /**
   * Where a browser sends cookies and client certificates: to the page's origin (`"same-origin"`, the default), to all
   * nodes (`"include"`, which requires Access-Control-Allow-Credentials), or nowhere (`"omit"`).
   */
  readonly credentials?: "same-origin" | "include" | "omit";
  /**
   * The maximum number of requests in flight per node, not counting change feeds. Default: 32. Outside browsers each
   * takes a connection, and a node refuses more than 200 from one address.
   */
  readonly poolSize?: number;
}

/** A transport based on `fetch`. The platform limits the connections: about six per host in browsers. */
export class FetchTransport implements Transport {
  readonly #fetch: typeof globalThis.fetch;
  readonly #credentials: RequestCredentials;
  readonly #sendsUserAgent: boolean;
  readonly #poolSize: number;
  readonly #pools = new Map<string, Semaphore>();

  /**
   * Create a transport.
   *
   * @param fetch A replacement for the global `fetch`.
   * @param options The credentials mode and the request limit.
   * @throws ConfigurationError if an option is invalid.
   */
  constructor(fetch?: typeof globalThis.fetch, options: FetchTransportOptions = {}) {
    const { credentials = "same-origin", poolSize = 32 } = checkOptionNames(options, ["credentials", "poolSize"]);
    this.#poolSize = checkCount(poolSize, "poolSize");
    this.#credentials = checkChoice(credentials, "credentials", CREDENTIALS);
    this.#fetch = fetch ?? ((input, init) => globalThis.fetch(input, init));
    // In some browsers a custom User-Agent would need the server's CORS permission.
    this.#sendsUserAgent =
      typeof (globalThis as { process?: { versions?: { node?: string } } }).process?.versions?.node === "string";
  }

  /** Send a request and read the whole response. */
  async send(request: TransportRequest, { timeoutMs, signal, changeFeed }: SendOptions): Promise<TransportResponse> {
    signal?.throwIfAborted();
    const controller = new AbortController();
    const timer = setTimeout(() => {
      controller.abort(TIMED_OUT);
    }, timeoutMs);
    const stopListening =
      signal &&
      onAbort(signal, () => {
        controller.abort();
      });
    let sent = false as boolean;
    const exchange = (): Promise<TransportResponse> => {
      sent = true;
      return this.#exchange(request, controller.signal);
    };
    try {
      return await (changeFeed === true
        ? exchange()
        : this.#poolOf(request.endpoint.url).run(exchange, controller.signal));
    } catch (error) {
      // Cancel any unread body to release the connection.
      controller.abort();
      if (signal?.aborted === true) {
        throw reasonOf(signal);
      }
      if (controller.signal.reason === TIMED_OUT) {
        throw new TransportFailure("timeout", `timed out waiting for ${sent ? "the response" : "a connection"}`, {
          sent,
          cause: error,
        });
      }
      throw error;
    } finally {
      clearTimeout(timer);
      stopListening?.();
    }
  }

  /** Does nothing. */
  close(): void {
    // The platform owns the connections.
  }

  #poolOf(url: string): Semaphore {
    const pool = this.#pools.get(url) ?? new Semaphore(this.#poolSize);
    this.#pools.set(url, pool);
    return pool;
  }

  async #exchange(request: TransportRequest, signal: AbortSignal): Promise<TransportResponse> {
    const headers: Record<string, string> = { ...request.headers };
    if (!this.#sendsUserAgent) {
      delete headers["User-Agent"];
    }
    let response: Response;
    try {
      response = await this.#fetch(request.url, {
        method: request.method,
        headers,
        signal,
        // The browser's cache would intercept conditional reads.
        cache: "no-store",
        credentials: this.#credentials,
        redirect: "manual",
        // An empty string would be sent as a text/plain body.
        ...(request.body === "" ? {} : { body: request.body }),
      });
    } catch (error) {
      throw failureOf(error);
    }
    if (response.type === "opaqueredirect") {
      throw new TransportFailure("protocol", "unexpected redirect", { sent: true });
    }
    const body = await readBody(response);
    if (request.method !== "HEAD" && isTruncated(response, body.length)) {
      throw new TransportFailure("lost", "the response is shorter than its Content-Length", { sent: true });
    }
    return { status: response.status, headers: Object.fromEntries(response.headers), body };
  }
}

async function readBody(response: Response): Promise<Uint8Array> {
  let body: ArrayBuffer;
  try {
    body = await response.arrayBuffer();
  } catch (error) {
    throw new TransportFailure("lost", "the connection closed before the response was complete", {
      sent: true,
      cause: error,
    });
  }
  if (body.byteLength > RESPONSE_BYTES_MAX) {
    throw new TransportFailure("protocol", `the response exceeds ${String(RESPONSE_BYTES_MAX)} bytes`, { sent: true });
  }
  return new Uint8Array(body);
}

/** Whether the body is shorter than its Content-Length. This cannot be checked for compressed bodies. */
function isTruncated(response: Response, received: number): boolean {
  const length = response.headers.get("content-length");
  const bodiless = response.status === 204 || response.status === 304;
  return !bodiless && length !== null && !response.headers.has("content-encoding") && received < Number(length);
}

function failureOf(error: unknown): TransportFailure {
  const cause: unknown = error instanceof Error ? error.cause : undefined;
  const code = typeof cause === "object" && cause !== null && "code" in cause ? cause.code : undefined;
  if (NOT_CONNECTED.has(code)) {
    return new TransportFailure("connect", `cannot connect: ${String(code)}`, { sent: false, cause: error });
  }
  if (typeof code === "string" && code.startsWith("HPE_")) {
    return new TransportFailure("protocol", "the response is not HTTP", { sent: true, cause: error });
  }
  const description = error instanceof Error ? error.message : String(error);
  return new TransportFailure("lost", `no response: ${description}`, { sent: true, cause: error });
}
