/** The results of queries as arrays. */

import { afterWrite, ConfigurationError } from "../base/errors.js";
import { bindOptions } from "../base/validation.js";
import { DocumentCodec } from "../codec/document_codec.js";
import type { QueryResult } from "../operations/queries.js";
import type { TypeOption } from "../values/schema.js";
import type { Rows } from "./types.js";

/** Runs a query with the options other than `type`, and parses its rows with that. `run` may do so earlier, by `accept`. */
export async function fetchRows<T>(
  options: TypeOption<T>,
  run: (options: object, accept: (result: QueryResult) => void) => Promise<QueryResult>,
): Promise<Rows<T>> {
  const { type, ...rest } = bindOptions(options, {});
  if ("batchSize" in rest || "cursor" in rest) {
    throw new ConfigurationError("a query returns all its rows: to fetch them in batches, call stream");
  }
  const codec = new DocumentCodec(type);
  let rows: Rows<T> | undefined;
  const result = await run(rest, (early) => (rows = rowsOf(codec, early)));
  try {
    return rows ?? rowsOf(codec, result);
  } catch (error) {
    throw afterWrite(error, result.writeId);
  }
}

function rowsOf<T>(codec: DocumentCodec, { results, ...metadata }: QueryResult): Rows<T> {
  const rows = results.map((row) => codec.decodeRow(row));
  for (const [name, value] of Object.entries(metadata)) {
    // Non-enumerable, so that the rows compare equal to a plain array.
    Object.defineProperty(rows, name, { value });
  }
  return rows as Rows<T>;
}
