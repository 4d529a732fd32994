/** The interface between the core and a transport: requests, responses, failures. */

import type { FailureKind } from "../base/errors.js";

/** Customizes the output of Node's `util.inspect` and `console.log`. */
const INSPECT = Symbol.for("nodejs.util.inspect.custom");
const FAILURE = Symbol.for("themis-js.TransportFailure");

/** Names the end user for whom a request acts. */
export const ACTING_HEADER = "Themis-Act-As";
/** Begins the path of a request with that header. A node that would ignore the header has no such paths. */
export const ACTING_PREFIX = "/acting";

const ENDPOINTS_MAX = 1024;
const endpoints = new Map<string, Endpoint>();

/** The parsed base URL of a node. */
export class Endpoint {
  /** The normalized URL: scheme, host, port and base path. */
  readonly url: string;
  /** http or https. */
  readonly scheme: "http" | "https";
  /** The host name or IP address; IPv6 without brackets. */
  readonly host: string;
  /** The port. */
  readonly port: number;
  /** The path prefix of a reverse proxy, without a trailing slash. Usually empty. */
  readonly basePath: string;

  private constructor(scheme: "http" | "https", host: string, port: number, basePath: string) {
    const written = host.includes(":") ? `[${host}]` : host;
    this.url = `${scheme}://${written}:${String(port)}${basePath}`;
    this.scheme = scheme;
    this.host = host;
    this.port = port;
    this.basePath = basePath;
  }

  /**
   * Parse `http[s]://host[:port][/path]`. Results are cached.
   *
   * @throws RangeError if the URL is invalid.
   */
  static parse(text: string): Endpoint {
    const known = endpoints.get(text);
    if (known !== undefined) {
      return known;
    }
    const parsed = Endpoint.#read(text);
    // Equivalent URLs share one object, so that endpoints can be compared by identity.
    const endpoint = endpoints.get(parsed.url) ?? parsed;
    if (endpoints.size >= ENDPOINTS_MAX) {
      endpoints.clear();
    }
    endpoints.set(endpoint.url, endpoint);
    endpoints.set(text, endpoint);
    return endpoint;
  }

  static #read(text: string): Endpoint {
    let url: URL;
    try {
      url = new URL(text);
    } catch {
      throw new RangeError("an endpoint must be a URL such as http://host:8080");
    }
    // Checked first, because the later messages quote the URL.
    if (url.username !== "" || url.password !== "") {
      throw new RangeError("an endpoint must not contain credentials; pass a token instead");
    }
    if (!/^https?:\/\/[^/\\]/i.test(text)) {
      throw new RangeError(`an endpoint must be a URL such as http://host:8080, got ${JSON.stringify(text)}`);
    }
    if (/[?#]/.test(text)) {
      throw new RangeError(`an endpoint must not have a query or fragment, got ${JSON.stringify(text)}`);
    }
    if (!/^[!-~]+$/.test(text) || text.includes("\\")) {
      throw new RangeError(`an endpoint must be ASCII without spaces or backslashes, got ${JSON.stringify(text)}`);
    }
    const scheme = url.protocol === "https:" ? "https" : "http";
    const port = url.port === "" ? (scheme === "https" ? 443 : 80) : Number(url.port);
    const host = url.hostname.startsWith("[") ? url.hostname.slice(1, -1) : url.hostname;
    return new Endpoint(scheme, host, port, url.pathname.replace(/\/+$/, ""));
  }

  /** The value of the Host header, with IPv6 addresses in brackets and the default port omitted. */
  get hostHeader(): string {
    const host = this.host.includes(":") ? `[${this.host}]` : this.host;
    return this.port === (this.scheme === "https" ? 443 : 80) ? host : `${host}:${String(this.port)}`;
  }
}

/** An HTTP request. The transport adds Host and Content-Length. */
export class TransportRequest {
  /** The HTTP method. */
  readonly method: string;
  /** The target node. */
  readonly endpoint: Endpoint;
  /** Path and query, percent-encoded, without the endpoint's base path. */
  readonly target: string;
  /** Validated headers, free of CR and LF. */
  readonly headers: Readonly<Record<string, string>>;
  /** JSON, or "" for no body. */
  readonly body: string;

  /** @internal */
  constructor(
    method: string,
    endpoint: Endpoint,
    target: string,
    headers: Readonly<Record<string, string>>,
    body: string,
  ) {
    this.method = method;
    this.endpoint = endpoint;
    this.target = target;
    this.headers = headers;
    this.body = body;
  }

  /** The full URL. */
  get url(): string {
    return this.endpoint.url + this.target;
  }

  /** Serialize for logging, omitting the headers and the body, which may be sensitive. */
  toJSON(): Readonly<Record<"method" | "url", string>> {
    return { method: this.method, url: this.url };
  }

  /** @internal */
  [INSPECT](): string {
    return `<TransportRequest ${this.method} ${this.url}>`;
  }
}

/** A fully read HTTP response. */
export interface TransportResponse {
  /** The HTTP status. */
  readonly status: number;
  /** Names are lower case; repeated headers are joined by a comma. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The decompressed body. */
  readonly body: Uint8Array;
}

/** Options of `TransportFailure`. */
export interface TransportFailureOptions {
  /** Whether any part of the request may have reached the server. When in doubt: true. */
  readonly sent: boolean;
  /** Whether the connection was reused, so that the server may have closed it while idle. */
  readonly reused?: boolean;
  /** The underlying error. */
  readonly cause?: unknown;
}

/** Thrown by a transport that received no complete response. The SDK retries, or converts it to its own error. */
export class TransportFailure extends Error {
  /** The kind of failure. */
  readonly kind: FailureKind;
  /** Whether any part of the request may have reached the server. */
  readonly sent: boolean;
  /** Whether the server may just have closed an idle connection. */
  readonly reused: boolean;
  /** @internal */
  readonly [FAILURE] = true;

  /**
   * Create a failure.
   *
   * @param kind The kind of failure.
   * @param message A human-readable description, without secrets.
   * @param options Whether the request was sent, and the cause.
   */
  constructor(kind: FailureKind, message: string, options: TransportFailureOptions) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.kind = kind;
    this.sent = options.sent;
    this.reused = options.reused ?? false;
  }

  /** Like `instanceof`, but also works across copies of this package (ESM and CommonJS). */
  static is(value: unknown): value is TransportFailure {
    return typeof value === "object" && value !== null && FAILURE in value;
  }
}

Object.defineProperty(TransportFailure.prototype, "name", { value: "TransportFailure", configurable: true });

/** Options of `Transport.send`. */
export interface SendOptions {
  /** Timeout in milliseconds, including the wait for a connection. */
  readonly timeoutMs: number;
  /** Cancels the request: the transport releases the connection and rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Marks a background request, which must not keep the process alive. */
  readonly background?: boolean | undefined;
  /** Marks a change feed poll. It may wait for seconds, so it must not take a connection from other requests. */
  readonly changeFeed?: boolean | undefined;
}

/** Sends HTTP requests to nodes. Pass a custom one as `new ThemisClient({ transport })`. */
export interface Transport {
  /**
   * Send a request and read the whole response.
   *
   * @throws TransportFailure if no complete response arrives in time.
   */
  send(request: TransportRequest, options: SendOptions): Promise<TransportResponse>;

  /** Close all connections. */
  close(): void | Promise<void>;
}
