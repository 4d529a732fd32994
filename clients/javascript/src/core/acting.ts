/** Acting for an end user: the header that names one, and the error of a node that does not know it. */

import { ConfigurationError } from "../base/errors.js";
import { invalidArgument, typeTag } from "../base/validation.js";
import type { Endpoint } from "../transport/message.js";
import { decodeJson, encodeDocument, EXACT_DECIMALS, toAscii } from "../values/json.js";

/** An end user of an application. Policies read each member as `@auth.NAME`. */
export interface EndUser {
  /** Identifies the end user. It need not be a user of the cluster. */
  readonly user: string;
  /** Any JSON values. One that is null or undefined admits nothing. */
  readonly [attribute: string]: unknown;
}

/** The value of `Themis-Act-As`: JSON in printable ASCII. Throws ConfigurationError or EncodingError. */
export function actingHeader(namespace: string, role: string | readonly string[], endUser: EndUser): string {
  const roles: unknown = typeof role === "string" ? [role] : role;
  if (!Array.isArray(roles) || roles.length === 0 || roles.some((one) => typeof one !== "string")) {
    throw invalidArgument("role", "the name of a role, or an array of at least one", role);
  }
  if (typeTag(endUser) !== "Object") {
    throw invalidArgument("the end user", 'an object such as { user: "ann" }', endUser);
  }
  const { user, ...attributes } = endUser;
  if (typeof user !== "string" || user === "") {
    throw invalidArgument("user", "a non-empty string", user);
  }
  return toAscii(encodeDocument({ namespace, roles, user, attributes }));
}

/** The name of the end user in a value of `Themis-Act-As`. */
export function userOf(header: string | undefined): string | undefined {
  return header === undefined ? undefined : (JSON.parse(header) as EndUser).user;
}

/** Whether two values of `Themis-Act-As` name the same end user, in whatever order of roles and attributes. */
export function isSameEndUser(one: string | undefined, other: string | undefined): boolean {
  return one === other || (one !== undefined && other !== undefined && canonical(one) === canonical(other));
}

function canonical(header: string): string {
  const acting = decodeJson(header, EXACT_DECIMALS) as { roles: string[] };
  return encodeDocument(sorted({ ...acting, roles: [...new Set(acting.roles)].sort() }));
}

function sorted(value: unknown): unknown {
  if (typeTag(value) !== "Object") {
    return Array.isArray(value) ? value.map(sorted) : value;
  }
  const members = Object.entries(value as object).sort(([a], [b]) => (a < b ? -1 : 1));
  return new Map(members.map(([name, member]) => [name, sorted(member)]));
}

/** The error for a node that does not know the path prefix. */
export function actingUnsupported(endpoint: Endpoint): ConfigurationError {
  return new ConfigurationError(
    `${endpoint.url} cannot act for an end user, and has refused the request: upgrade the cluster to release 0.8, ` +
      "and let any proxy forward the paths under /acting/",
  );
}
