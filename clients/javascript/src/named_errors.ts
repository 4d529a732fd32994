/** Adds the entity's name, which only the client knows, to server errors. */

import type { Address } from "./addresses.js";
import { ApiError, DuplicateKeyError, PreconditionFailedError } from "./errors.js";

/** What an insert throws for the error of its conditional write. */
export function asDuplicateKey(error: unknown, collection: string, key: string): unknown {
  return error instanceof PreconditionFailedError
    ? new DuplicateKeyError(factsOf(error, { detail: `${collection}/${key} already exists.`, key }))
    : error;
}

/** An error about an entity, with `users/alice` for its URN or UUID. */
export function withName(error: unknown, { urn, name }: Address): unknown {
  if (!(error instanceof ApiError) || name === null) {
    return error;
  }
  const label = (): string => `${urn.collection}/${name}`;
  const detail = error.detail.replace(urn.toString(), label).replace(`${urn.collection}/${urn.uuid}`, label);
  const kind = error.constructor as typeof ApiError;
  return detail === error.detail ? error : new kind(factsOf(error, { detail }));
}

function factsOf(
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
