import type { components } from "./spec";

type Problem = components["schemas"]["Problem"];

/** The node has answered with a problem document. */
export class Refused extends Error {
  constructor(readonly problem: Problem) {
    super(problem.detail);
  }
}

/** Nothing came from the node, or not in time. */
export class Unanswered extends Error {}

/** A write may or may not have happened. Sent again as it was, it happens once at most. */
export class Uncertain extends Error {}

export function problemOf(error: unknown): Problem | undefined {
  return error instanceof Refused ? error.problem : undefined;
}

/** The answer, or null if the node refuses with this one code. */
export async function orNull<T>(answer: Promise<T>, code: string): Promise<T | null> {
  try {
    return await answer;
  } catch (error) {
    if (problemOf(error)?.code === code) return null;
    throw error;
  }
}
