import type { JsonObject } from "@/values/json";
import { call } from "./call";

const DEADLINE_MS = 60_000;

/** Failures are ignored, because a cursor that cannot be closed expires. */
export async function closeCursor(cursor: string): Promise<void> {
  await call("delete", "/query/cursor/{cursor}", { path: { cursor }, keepalive: true }).catch(console.warn);
}

/** Fetches all rows of one of the console's internal queries. */
export async function rowsOf<T>(
  namespace: string,
  { query, params }: { query: string; params: JsonObject },
  signal?: AbortSignal,
): Promise<T[]> {
  const sharedOptions = { signal, deadlineMs: DEADLINE_MS };
  let answer = await call("post", "/query/aql", { body: { namespace, query, params }, ...sharedOptions });
  let rows = answer.results;
  try {
    while (answer.cursor) {
      answer = await call("post", "/query/cursor/{cursor}", {
        path: { cursor: answer.cursor },
        body: {},
        ...sharedOptions,
      });
      rows = rows.concat(answer.results);
    }
  } finally {
    if (answer.cursor) void closeCursor(answer.cursor);
  }
  return rows as T[];
}
