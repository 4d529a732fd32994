/** A query in either language, and the request that it makes. */

import * as aql from "@/aql/text";
import * as sql from "@/sql/text";
import { fromTyped, type JsonObject, member, stringify } from "@/values/json";

export const LANGUAGES = {
  aql: { title: "AQL", sigil: "@", parameterNames: aql.parameterNames },
  sql: { title: "SQL", sigil: "$", parameterNames: sql.parameterNames },
};

export type Language = keyof typeof LANGUAGES;

/** A query as the user has entered it. */
export interface QueryDraft {
  namespace: string;
  /** Absent for AQL, as in the API. */
  language?: Language;
  query: string;
  /** What was typed for each bind parameter. */
  typed: Record<string, string>;
}

type Text = Pick<QueryDraft, "language" | "query">;

export const languageOf = (of?: { language?: Language }): Language => of?.language ?? "aql";

export const isSql = (of?: { language?: Language }): boolean => of?.language === "sql";

/** SQL only reads: the node refuses a statement that writes. */
export const writes = (text: Text): boolean => !isSql(text) && aql.writes(text.query);

export const parameterNames = (text: Text): string[] => LANGUAGES[languageOf(text)].parameterNames(text.query);

/** Parses the input for the parameters that the query uses. Empty fields are omitted. */
export function parameterValues(draft: Text & Pick<QueryDraft, "typed">): JsonObject {
  return Object.fromEntries(
    parameterNames(draft).flatMap((name) => {
      const text = member(draft.typed, name);
      return typeof text === "string" && text !== "" ? [[name, name.startsWith("@") ? text : fromTyped(text)]] : [];
    }),
  );
}

export function requestOf(draft: QueryDraft) {
  return { namespace: draft.namespace, query: draft.query, params: parameterValues(draft) };
}

/** Whether two drafts make the same request. */
export function isSame(a: QueryDraft, b: QueryDraft): boolean {
  return a.query === b.query && isSql(a) === isSql(b) && stringify(requestOf(a)) === stringify(requestOf(b));
}
