/**
 * Several requests for single entities in one `POST /multiplex`.
 *
 * The node handles each part as a request of its own, and sends each response as a frame when it is ready. So the retry
 * loop above sees the same responses and failures as without multiplexing.
 */

import { ACTING_HEADER, TransportFailure, TransportRequest, type TransportResponse } from "./message.js";

/** A larger request goes alone. */
export const PART_BYTES_MAX = 8 * 1024;

const BATCH_BYTES_MAX = 60 * 1024;
const FRAME_BYTES_MAX = 256 * 1024 * 1024;
// The index of a part, its status, and the sizes of the headers and the body that follow.
const PREFIX = /^(\d{1,9}) (\d{3}) (\d{1,9}) (\d{1,9})\n/;
const PREFIX_BYTES_MAX = 40;
// All other headers are those of the HTTP request, so only calls that agree on them share one.
const PART_HEADERS: ReadonlySet<string> = new Set([
  ACTING_HEADER,
  "Content-Type",
  "Idempotency-Key",
  "If-Match",
  "If-None-Match",
  "Themis-Placement",
  "Themis-Session",
  "Themis-Writer-Schema",
  "X-Request-Id",
]);

/** One call's request. */
export class Part {
  /** The headers that it must have in common with the rest of its batch. */
  readonly shared: Record<string, string> = {};
  /** The rest of the request, as JSON. */
  readonly encoded: string;
  /** The size of `encoded` in bytes. */
  readonly size: number;
  /** Whether it may have reached the node. */
  isSent = false;
  /** The batch that it has joined. */
  batch: Batch | undefined;
  /** The request. */
  readonly request: TransportRequest;
  /** When it times out, on `performance.now`. */
  readonly deadline: number;
  /** Takes the outcome. After `undefined`, the request was not carried out and must be sent alone. */
  readonly settle: (outcome: TransportResponse | Error | undefined) => void;

  /** Encodes a request. */
  constructor(request: TransportRequest, deadline: number, settle: Part["settle"]) {
    const headers: Record<string, string> = {};
    for (const name in request.headers) {
      (PART_HEADERS.has(name) ? headers : this.shared)[name] = request.headers[name] as string;
    }
    this.encoded = JSON.stringify({ method: request.method, target: request.target, headers, body: request.body });
    this.size = Buffer.byteLength(this.encoded);
    this.request = request;
    this.deadline = deadline;
    this.settle = settle;
  }
}

/** The parts of one HTTP request. */
export class Batch {
  /** The request without its body. */
  readonly head: TransportRequest;
  /** The parts whose callers wait. */
  readonly waiting = new Set<Part>();
  /** The latest deadline of its parts. */
  deadline = 0;
  /** Ends the exchange, to free its connection. */
  abort: (() => void) | undefined;
  readonly #unanswered = new Map<number, Part>();
  #size = 0;
  #pieces: Buffer[] = [];
  #missingBytes = 0;

  /** Creates a batch of one part. */
  constructor(first: Part) {
    const headers = { ...first.shared, "Content-Type": "application/json" };
    this.head = new TransportRequest("POST", first.request.endpoint, "/multiplex", headers, "");
    this.add(first, 1);
  }

  /** Adds a part with the same shared headers; returns false if there is no room. */
  add(part: Part, partsMax: number): boolean {
    if (this.waiting.size >= partsMax || this.#size + part.size > BATCH_BYTES_MAX) {
      return false;
    }
    part.batch = this;
    this.waiting.add(part);
    this.#size += part.size;
    this.deadline = Math.max(this.deadline, part.deadline);
    return true;
  }

  /** Stops waiting for a part. If it is not sent yet, it never will be. */
  withdraw(part: Part): void {
    if (this.waiting.delete(part) && this.waiting.size === 0) {
      this.abort?.();
    }
  }

  /** Returns the body, once a connection is ready for it. */
  seal(): string {
    const encoded = [...this.waiting].map((part, index) => {
      part.isSent = true;
      this.#unanswered.set(index, part);
      return part.encoded;
    });
    return `{"requests":[${encoded.join(",")}]}`;
  }

  /** Takes a piece of a successful response, and settles the parts that it completes. False if it is malformed. */
  feed(chunk: Buffer): boolean {
    this.#pieces.push(chunk);
    this.#missingBytes -= chunk.length;
    const isValid = this.#missingBytes > 0 || this.#deliver(Buffer.concat(this.#pieces));
    if (this.waiting.size === 0 && this.#unanswered.size > 0) {
      this.abort?.();
    }
    return isValid;
  }

  /** Gives all waiting parts the same outcome. */
  settleRest(outcome: TransportResponse | Error | undefined): void {
    for (const part of this.waiting) {
      this.waiting.delete(part);
      part.settle(outcome);
    }
  }

  #deliver(received: Buffer): boolean {
    let rest = received;
    for (;;) {
      this.#pieces = [rest];
      const prefix = PREFIX.exec(rest.toString("latin1", 0, PREFIX_BYTES_MAX));
      if (prefix === null) {
        return rest.length <= PREFIX_BYTES_MAX;
      }
      const index = Number(prefix[1]);
      const bodyStart = prefix[0].length + Number(prefix[3]);
      const end = bodyStart + Number(prefix[4]);
      const part = this.#unanswered.get(index);
      if (part === undefined || end > FRAME_BYTES_MAX) {
        return false;
      }
      this.#missingBytes = end - rest.length;
      if (this.#missingBytes > 0) {
        return true;
      }
      this.#unanswered.delete(index);
      if (this.waiting.delete(part)) {
        const headers = parseHeaders(rest.toString("latin1", prefix[0].length, bodyStart));
        part.settle({ status: Number(prefix[2]), headers, body: rest.subarray(bodyStart, end) });
      }
      rest = rest.subarray(end);
    }
  }
}

/** The failure of a part whose deadline has passed. */
export function timedOut(sent: boolean): TransportFailure {
  const awaited = sent ? "the response" : "a free connection";
  return new TransportFailure("timeout", `timed out waiting for ${awaited}`, { sent });
}

function parseHeaders(text: string): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const field of text.split("\r\n")) {
    const colon = field.indexOf(": ");
    headers[field.slice(0, colon).toLowerCase()] = field.slice(colon + 2);
  }
  return headers;
}
