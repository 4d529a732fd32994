/** Acting for an end user: the header that names one, and the error of a node that does not know it. */

import { ConfigurationError } from "../base/errors.js";
import { invalidArgument, typeTag } from "../base/validation.js";
import type { Endpoint } from "../transport/message.js";
import { encodeDocument } from "../values/json.js";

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
  return encodeDocument({ namespace, roles, user, attributes }).replace(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** The error for a node that does not know the path prefix. */
export function actingUnsupported(endpoint: Endpoint): ConfigurationError {
  return new ConfigurationError(
    `${endpoint.url} cannot act for an end user, and has refused the request: upgrade the cluster to release 0.8, ` +
      "and let any proxy forward the paths under /acting/",
  );
}
