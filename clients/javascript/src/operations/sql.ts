/** Runs SQL statements. They only read, so they are retried like any read. */

import { queryAqlBody } from "../_generated/methods.js";
import { CALL_OPTIONS } from "../base/option_names.js";
import { isObject } from "../base/shapes.js";
import { invalidArgument, typeTag } from "../base/validation.js";
import { invokeRaw, namespaceOf, sessionRead } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import { isDecimal, isExactNumber } from "../values/exact_number.js";
import { encodeStrict, RawJson } from "../values/json.js";
import { isDuration } from "../values/time_values.js";
import { type FirstRequest, query, type QueryOptions, type QueryResult, ROWS_MAX } from "./queries.js";

/** The parameters of a SQL statement: an array for `$1` or `?`, or an object for `$name`. */
export type SqlParams = readonly unknown[] | Readonly<Record<string, unknown>>;

/** Options of `sql`. */
export type SqlOptions = Pick<
  QueryOptions,
  "timeout" | "signal" | "namespace" | "consistency" | "maxLagMs" | "queryId" | "maxRuntimeMs" | "memoryLimit"
>;

/** Options of `sqlStream`. */
export type SqlStreamOptions = SqlOptions & Pick<QueryOptions, "batchSize" | "idleTtlS">;

/** The names in `SqlOptions`. */
export const SQL_OPTIONS = [
  ...CALL_OPTIONS,
  "namespace",
  "consistency",
  "maxLagMs",
  "queryId",
  "maxRuntimeMs",
  "memoryLimit",
];

/** The names in `SqlStreamOptions`. */
export const SQL_STREAM_OPTIONS = [...SQL_OPTIONS, "batchSize", "idleTtlS"];

const TYPES: Readonly<Record<string, string>> = {
  Date: "timestamp",
  "Temporal.Instant": "timestamp",
  "Temporal.ZonedDateTime": "timestamp",
  "Temporal.PlainDateTime": "timestamp",
  "Temporal.PlainDate": "date",
  "Temporal.PlainTime": "time",
  Uint8Array: "blob",
  ArrayBuffer: "blob",
};

/** All rows of a statement. */
export function sql<T>(
  core: ClientCore,
  text: string,
  params: SqlParams,
  options: SqlOptions,
): Promise<QueryResult<T>> {
  return query<T>(core, text, {}, options, sqlRequest(core, text, params, { ...options, batchSize: ROWS_MAX }), true);
}

/** The first request of a statement. It encodes the parameters at once, because the caller may change them. */
export function sqlRequest(core: ClientCore, text: string, params: SqlParams, options: SqlStreamOptions): FirstRequest {
  const named = byName(params);
  const values = new RawJson(encodeStrict(named));
  const types = Object.entries(named).flatMap(([name, value]) => {
    const type = typeOf(value);
    return type === undefined ? [] : [[name, type] as const];
  });
  return (began) => {
    const { read, headers } = sessionRead(core, options);
    const { options: overrides, ...rest } = queryAqlBody(options);
    const body = {
      query: text,
      params: values,
      param_types: Object.fromEntries(types),
      namespace: namespaceOf(core, options.namespace),
      ...rest,
      options: { ...(overrides as object), consistency: read.consistency, max_lag_ms: read.maxLagMs },
    };
    const call = { query: text, began, headers, repeatable: true, anyReplica: read.anyReplica };
    return invokeRaw(core, "querySql", options, { body }, call);
  };
}

function byName(params: unknown): Readonly<Record<string, unknown>> {
  if (Array.isArray(params)) {
    return Object.fromEntries(Array.from(params, (value: unknown, at) => [String(at + 1), value]));
  }
  if (!isObject(params) || typeTag(params) !== "Object") {
    throw invalidArgument("the parameters", "an array or an object", params);
  }
  return params;
}

/** The type of a parameter, if JSON does not show it. That of an array is the type of its items. */
function typeOf(value: unknown): string | undefined {
  if (Array.isArray(value)) {
    return value.map(typeOf).find((type) => type !== undefined);
  }
  if (typeof value !== "object" || value === null) {
    return undefined;
  }
  if (isExactNumber(value) || isDecimal(value)) {
    return "decimal";
  }
  return TYPES[typeTag(value)] ?? (isDuration(value) ? "interval" : undefined);
}
