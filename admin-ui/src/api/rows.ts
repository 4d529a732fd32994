import type { JsonObject } from "@/values/json";
import { call } from "./call";

const DEADLINE_MS = 60_000;

/** All rows of a query that the console asks for its own views. */
export async function rowsOf<T>(
  namespace: string,
  { query, params }: { query: string; params: JsonObject },
  signal?: AbortSignal,
): Promise<T[]> {
  const manner = { signal, deadlineMs: DEADLINE_MS };
  let answer = await call("post", "/query/aql", { body: { namespace, query, params }, ...manner });
  let rows = answer.results;
  while (answer.cursor) {
    answer = await call("post", "/query/cursor/{cursor}", { path: { cursor: answer.cursor }, body: {}, ...manner });
    rows = rows.concat(answer.results);
  }
  return rows as T[];
}
