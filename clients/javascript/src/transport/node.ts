/**
 * The default transport in Node: HTTP/1.1 over the keep-alive agents of node:http and node:https.
 *
 * Each endpoint has an agent as its connection pool. This module adds timeouts and response size limits, tracks whether
 * a failed request may have been sent, and discards idle connections that were closed or received data.
 */

import * as http from "node:http";
import * as https from "node:https";
import type { Duplex } from "node:stream";
import { ConfigurationError, type FailureKind } from "../base/errors.js";
import { checkCount, checkTimeout } from "../base/validation.js";
import { onAbort, reasonOf } from "../base/wait.js";
import {
  type Endpoint,
  type SendOptions,
  type Transport,
  TransportFailure,
  type TransportRequest,
  type TransportResponse,
} from "./message.js";
import type { Batch } from "./multiplex.js";
import type { NodeTransportOptions } from "./options.js";
import { defaultCaFile, tlsContext } from "./tls.js";

/** Connections per endpoint for change feeds. By default a node accepts 200 from one address. */
export const FEED_POOL_SIZE = 64;

const HEADER_BYTES_MAX = 64 * 1024;
const RESPONSE_BYTES_MAX = 256 * 1024 * 1024;
// Must stay below the server's keep-alive timeout.
const IDLE_MS_MAX = 30_000;
const LARGE_BODY_CHARS = 64 * 1024;
const UTF8_BYTES_PER_UNIT_MAX = 3;
const METHODS_WITH_BODY: ReadonlySet<string> = new Set(["PUT", "POST", "PATCH"]);

/** The connections of one endpoint. */
interface Pool {
  readonly agent: http.Agent;
  readonly request: typeof http.request;
  readonly base: https.RequestOptions;
}

/** HTTP/1.1 over pooled connections. */
export class NodeTransport implements Transport {
  /** Maximum number of connections per endpoint. */
  readonly poolSize: number;
  readonly #connectTimeoutMs: number;
  readonly #tls: https.AgentOptions | undefined;
  readonly #pools = new Map<string, Pool>();
  #closed = false;

  /** @throws ConfigurationError if an option is invalid or a TLS file is unreadable. */
  constructor({ tls, poolSize = 32, connectTimeout = 5000 }: NodeTransportOptions = {}) {
    this.poolSize = checkCount(poolSize, "poolSize");
    this.#connectTimeoutMs = checkTimeout(connectTimeout, "connectTimeout");
    this.#tls = tls === undefined && defaultCaFile() === undefined ? undefined : tlsContext(tls);
  }

  /** Sends a request and reads the whole response. A batch supplies the body, and is fed that of the response. */
  send(request: TransportRequest, options: SendOptions, batch?: Batch): Promise<TransportResponse> {
    const pool = this.#pool(request.endpoint, options.changeFeed === true);
    return new Promise<TransportResponse>((resolve, reject) => {
      new Exchange(pool, request, options, this.#connectTimeoutMs, resolve, reject).begin(batch);
    }).finally(() => {
      if (this.#closed) {
        dropIdle(pool);
      }
    });
  }

  /** Closes idle connections now, and busy ones when their request ends. */
  close(): void {
    this.#closed = true;
    for (const pool of this.#pools.values()) {
      pool.agent.maxFreeSockets = 0;
      dropIdle(pool);
    }
  }

  #pool(endpoint: Endpoint, isForFeeds: boolean): Pool {
    const key = isForFeeds ? `feeds ${endpoint.url}` : endpoint.url;
    const known = this.#pools.get(key);
    if (known !== undefined) {
      return known;
    }
    const size = isForFeeds ? FEED_POOL_SIZE : this.poolSize;
    const settings = {
      keepAlive: true,
      maxSockets: size,
      maxFreeSockets: this.#closed ? 0 : size,
      timeout: IDLE_MS_MAX,
    };
    const isSecure = endpoint.scheme === "https";
    const pool: Pool = {
      agent: isSecure
        ? guardIdleSockets(new https.Agent({ ...settings, ...this.#tls }))
        : guardIdleSockets(new http.Agent(settings)),
      request: isSecure ? https.request : http.request,
      base: { host: endpoint.host, port: endpoint.port, maxHeaderSize: HEADER_BYTES_MAX },
    };
    this.#pools.set(key, pool);
    return pool;
  }
}

/** One request and its response, with timeouts and cancellation. */
class Exchange {
  readonly #pool: Pool;
  readonly #request: TransportRequest;
  readonly #options: SendOptions;
  readonly #connectTimeoutMs: number;
  readonly #resolve: (response: TransportResponse) => void;
  readonly #reject: (error: Error) => void;
  #batch: Batch | undefined;
  #client: http.ClientRequest | undefined;
  #socket: Duplex | undefined;
  #connected = false;
  #reused = false;
  #bytesBefore = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #connectTimer: ReturnType<typeof setTimeout> | undefined;
  #stopListening: (() => void) | undefined;
  #settled = false;

  constructor(
    pool: Pool,
    request: TransportRequest,
    options: SendOptions,
    connectTimeoutMs: number,
    resolve: (response: TransportResponse) => void,
    reject: (error: Error) => void,
  ) {
    this.#pool = pool;
    this.#request = request;
    this.#options = options;
    this.#connectTimeoutMs = connectTimeoutMs;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  begin(batch: Batch | undefined): void {
    this.#batch = batch;
    const { signal, timeoutMs, background } = this.#options;
    if (signal?.aborted === true) {
      this.#reject(reasonOf(signal));
      return;
    }
    const { method, endpoint, target } = this.#request;
    const body = encodeBody(this.#request.body);
    let client: http.ClientRequest;
    try {
      client = this.#pool.request({
        ...this.#pool.base,
        agent: this.#pool.agent,
        method,
        path: endpoint.basePath + target,
        // Unlike a list, an object lets Node add the length of a body that is not known yet.
        headers: batch === undefined ? headerList(this.#request, body) : this.#request.headers,
      });
    } catch (error) {
      // Node rejects invalid headers and paths. Its message does not include the header's value.
      this.#reject(new ConfigurationError(`invalid request: ${(error as Error).message}`));
      return;
    }
    this.#client = client;
    client.once("socket", this.#onSocket);
    client.once("response", this.#onResponse);
    client.on("error", this.#onError);
    client.once("upgrade", (_response, socket) => {
      socket.destroy();
      this.#fail("protocol", "unexpected protocol upgrade");
    });
    this.#stopListening = signal && onAbort(signal, this.#onAbort);
    this.#timer = setTimeout(this.#onTimeout, timeoutMs);
    if (background === true) {
      this.#timer.unref();
    }
    if (batch === undefined) {
      client.end(body === "" ? undefined : body);
    } else {
      batch.abort = () => {
        this.#fail("timeout", "no call waits for the response");
      };
    }
  }

  #onConnected(): void {
    this.#connected = true;
    const batch = this.#batch;
    if (batch !== undefined) {
      // In Deno, ending a request within its "socket" event leaves the socket corked for the next request.
      void Promise.resolve().then(() => this.#settled || this.#client?.end(batch.seal()));
    }
  }

  readonly #onSocket = (socket: Duplex & { connecting?: boolean; bytesRead?: number; unref?: () => void }): void => {
    this.#socket = socket;
    const isBackground = this.#options.background === true;
    if (isBackground) {
      // The agent calls ref() again when it reuses the socket.
      socket.unref?.();
    }
    this.#reused = (this.#client as http.ClientRequest).reusedSocket;
    this.#bytesBefore = socket.bytesRead ?? 0;
    if (socket.connecting !== true) {
      this.#onConnected();
      return;
    }
    socket.once(this.#request.endpoint.scheme === "https" ? "secureConnect" : "connect", () => {
      this.#onConnected();
      clearTimeout(this.#connectTimer);
    });
    this.#connectTimer = setTimeout(() => {
      this.#fail("connect", "timed out");
    }, this.#connectTimeoutMs);
    if (isBackground) {
      this.#connectTimer.unref();
    }
  };

  readonly #onResponse = (response: http.IncomingMessage): void => {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    response.on("data", (chunk: Buffer) => {
      if (this.#batch !== undefined && response.statusCode === 200) {
        if (!this.#batch.feed(chunk)) {
          this.#fail("protocol", "the multiplexed response is malformed");
        }
        return;
      }
      bytes += chunk.length;
      if (bytes > RESPONSE_BYTES_MAX) {
        this.#fail("protocol", `the response exceeds ${String(RESPONSE_BYTES_MAX)} bytes`);
        return;
      }
      chunks.push(chunk);
    });
    response.once("end", () => {
      if (response.complete) {
        const [only] = chunks;
        const body = chunks.length === 1 && only !== undefined ? only : Buffer.concat(chunks, bytes);
        this.#settle(() => {
          this.#resolve({ status: response.statusCode ?? 0, headers: flattenHeaders(response.headers), body });
        });
      }
    });
    response.on("error", this.#onError);
    response.once("close", () => {
      // Has no effect if the response was complete.
      this.#fail("lost", "the server closed the connection before the response was complete");
    });
  };

  readonly #onError = (error: Error & { code?: string }): void => {
    if (!this.#connected && this.#socket !== undefined) {
      this.#fail("connect", reasonText(error), error);
    } else if (error.code?.startsWith("HPE_") === true) {
      const isLong = error.code === "HPE_HEADER_OVERFLOW";
      this.#fail(
        "protocol",
        isLong ? `the headers exceed ${String(HEADER_BYTES_MAX)} bytes` : "the response is not HTTP",
        error,
      );
    } else if (this.#socket === undefined) {
      // The agent failed to create a socket.
      this.#fail("connect", reasonText(error), error);
    } else {
      this.#fail("lost", reasonText(error), error);
    }
  };

  readonly #onTimeout = (): void => {
    if (this.#socket === undefined) {
      this.#fail("timeout", "timed out waiting for a free connection");
    } else if (!this.#connected) {
      this.#fail("connect", "timed out");
    } else {
      this.#fail("timeout", "timed out waiting for the response");
    }
  };

  readonly #onAbort = (): void => {
    this.#settle(() => {
      this.#reject(reasonOf(this.#options.signal as AbortSignal));
    });
    this.#client?.destroy();
  };

  #fail(kind: FailureKind, message: string, cause?: Error): void {
    if (this.#settled) {
      return;
    }
    const read = (this.#socket as { bytesRead?: number } | undefined)?.bytesRead ?? 0;
    // If a reused connection received no bytes, the server had closed it while it was idle.
    const reused = kind === "lost" && this.#reused && read === this.#bytesBefore;
    const prefix = kind === "connect" ? "cannot connect: " : "";
    this.#settle(() => {
      if (reused) {
        // A restart or a proxy timeout has probably closed the other idle connections too.
        dropIdle(this.#pool);
      }
      this.#reject(new TransportFailure(kind, prefix + message, { sent: this.#connected, reused, cause }));
    });
    // Destroy the socket, or a late response would be attributed to the next request.
    this.#client?.destroy();
  }

  #settle(then: () => void): void {
    if (this.#settled) {
      return;
    }
    this.#settled = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#connectTimer);
    this.#stopListening?.();
    then();
  }
}

/** Encodes a large body in one pass; as a string it would be measured twice first. A small one shares the head's write. */
function encodeBody(body: string): string | Buffer {
  if (body.length < LARGE_BODY_CHARS) {
    return body;
  }
  const buffer = Buffer.allocUnsafe(body.length * UTF8_BYTES_PER_UNIT_MAX);
  return buffer.subarray(0, buffer.write(body));
}

function headerList({ endpoint, headers, method }: TransportRequest, body: string | Buffer): string[] {
  const list = ["Host", endpoint.hostHeader];
  for (const name in headers) {
    list.push(name, headers[name] as string);
  }
  if (body !== "" || METHODS_WITH_BODY.has(method)) {
    list.push("Content-Length", String(Buffer.byteLength(body)));
  }
  list.push("Connection", "keep-alive");
  return list;
}

function flattenHeaders(headers: http.IncomingHttpHeaders): Readonly<Record<string, string | undefined>> {
  const cookies = headers["set-cookie"];
  return (cookies === undefined ? headers : { ...headers, "set-cookie": cookies.join(", ") }) as Readonly<
    Record<string, string | undefined>
  >;
}

function reasonText(error: Error & { code?: string }): string {
  // The AggregateError for a host with several addresses has an empty message.
  return error.message === "" ? (error.code ?? error.name) : error.message;
}

function dropIdle(pool: Pool): void {
  for (const sockets of Object.values(pool.agent.freeSockets)) {
    for (const socket of sockets ?? []) {
      socket.destroy();
    }
  }
}

/** Closes idle connections that receive data, which Node would treat as the response to the next request. */
function guardIdleSockets<A extends http.Agent>(agent: A): A {
  const watched = agent as A & {
    // As documented by Node, unlike @types/node: returns false if the socket should not be kept.
    keepSocketAlive(socket: Duplex): boolean;
    reuseSocket(socket: Duplex, request: http.ClientRequest): void;
  };
  const keep: (socket: Duplex) => boolean = watched.keepSocketAlive.bind(agent);
  const reuse: (socket: Duplex, request: http.ClientRequest) => void = watched.reuseSocket.bind(agent);
  const destroy = function (this: Duplex): void {
    this.destroy();
  };
  watched.keepSocketAlive = (socket) => {
    const kept = keep(socket);
    if (kept) {
      socket.on("data", destroy);
    }
    return kept;
  };
  watched.reuseSocket = (socket, request) => {
    socket.removeListener("data", destroy);
    reuse(socket, request);
  };
  return agent;
}
