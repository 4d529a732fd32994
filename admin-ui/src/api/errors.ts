import type { components } from "./spec";

type Problem = components["schemas"]["Problem"];

/** The node responded with a problem document. */
export class ApiError extends Error {
  constructor(readonly problem: Problem) {
    super(problem.detail);
  }
}

/** The node did not respond in time. */
export class NoResponseError extends Error {}

/** The request was refused or not sent, because it needs a login. */
export class NoSessionError extends Error {
  constructor() {
    super("This was not done, because you had to log in first. Try again.");
  }
}

/** A write has an unknown outcome. Retrying it unchanged applies it at most once. */
export class OutcomeUnknownError extends Error {}

export function problemOf(error: unknown): Problem | undefined {
  return error instanceof ApiError ? error.problem : undefined;
}

/** The response, or null if it fails with this error code. */
export async function orNull<T>(answer: Promise<T>, code: string): Promise<T | null> {
  try {
    return await answer;
  } catch (error) {
    if (problemOf(error)?.code === code) return null;
    throw error;
  }
}
