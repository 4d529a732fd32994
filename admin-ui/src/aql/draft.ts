import { stringify } from "@/values/json";
import { parameterValues } from "./text";

/** A query as the user has entered it. */
export interface QueryDraft {
  namespace: string;
  query: string;
  /** What was typed for each bind parameter. */
  typed: Record<string, string>;
}

export function requestOf({ namespace, query, typed }: QueryDraft) {
  return { namespace, query, params: parameterValues(query, typed) };
}

/** Whether two drafts make the same request. */
export function isSame(a: QueryDraft, b: QueryDraft): boolean {
  return a.query === b.query && stringify(requestOf(a)) === stringify(requestOf(b));
}
