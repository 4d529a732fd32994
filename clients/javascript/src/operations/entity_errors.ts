/** Classifies server errors about an entity, and adds its name, which only the client knows. */

import {
  ApiError,
  CollectionNotFoundError,
  DuplicateKeyError,
  NamespaceNotFoundError,
  PreconditionFailedError,
} from "../base/errors.js";
import type { Address } from "./addresses.js";

/** Whether an error says that a collection does not exist. */
export function isMissingCollection(error: unknown): boolean {
  return error instanceof CollectionNotFoundError || error instanceof NamespaceNotFoundError;
}

/** Converts the failed precondition of an insert to a DuplicateKeyError. */
export function asDuplicateKey(error: unknown, collection: string, key: string): unknown {
  return error instanceof PreconditionFailedError
    ? new DuplicateKeyError(detailsOf(error, { detail: `${collection}/${key} already exists.`, key }))
    : error;
}

/** Replaces the URN or UUID in an error message with the entity's id, such as `users/alice`. */
export function withName(error: unknown, { urn, name }: Address): unknown {
  if (!(error instanceof ApiError) || name === null) {
    return error;
  }
  const label = (): string => `${urn.collection}/${name}`;
  const detail = error.detail.replace(urn.toString(), label).replace(`${urn.collection}/${urn.uuid}`, label);
  const kind = error.constructor as typeof ApiError;
  return detail === error.detail ? error : new kind(detailsOf(error, { detail }));
}

function detailsOf(
  error: ApiError,
  members: Readonly<Record<string, string>>,
): ConstructorParameters<typeof ApiError>[0] {
  const { status, retryable, attempts, requestId, outcomeUnknown } = error;
  return {
    status,
    retryable,
    attempts,
    requestId,
    outcomeUnknown,
    problem: { ...error.problem, ...members },
    query: "",
  };
}
