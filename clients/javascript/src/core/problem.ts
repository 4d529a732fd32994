/** Parses the problem document of a response (RFC 9457), which may come from a proxy and be malformed. */

import type { TransportResponse } from "../transport/message.js";
import { decodeJson, decodeUtf8 } from "../values/json.js";

/** A problem document. Any field may be missing. */
export type Problem = Readonly<Record<string, unknown>>;

const CODE = /^[a-z][a-z0-9_]{0,63}$/;

/** The problem document of a response, or an empty object. For HEAD, the code is taken from a header. */
export function problemOf(response: TransportResponse): Problem {
  if (response.body.length === 0) {
    const code = response.headers["themis-error"] ?? "";
    return CODE.test(code) ? { code } : {};
  }
  if (response.headers["content-type"]?.startsWith("application/problem+json") !== true) {
    return {};
  }
  try {
    const problem = decodeJson(decodeUtf8(response.body));
    const isObject = typeof problem === "object" && problem !== null && !Array.isArray(problem);
    return isObject ? (problem as Problem) : {};
  } catch {
    // Malformed, probably by a proxy: fall back to the status.
    return {};
  }
}

/** Whether the problem came from a body. The header form has no `retryable` field. */
export function isProblem(problem: Problem, response: TransportResponse): boolean {
  return response.body.length > 0 && Object.keys(problem).length > 0;
}
