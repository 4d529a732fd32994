/** The options that each kind of call accepts, for `checkOptionNames`. Generated methods add their own. */

export const CALL_OPTIONS = ["signal", "timeout"];
export const READ_OPTIONS = [...CALL_OPTIONS, "consistency", "maxLagMs"];
export const WRITE_OPTIONS = [...CALL_OPTIONS, "idempotencyKey"];
export const DATA_WRITE_OPTIONS = [...WRITE_OPTIONS, "onWrite"];
export const GET_OPTIONS = [...READ_OPTIONS, "type"];
export const GET_ENTITY_OPTIONS = [...READ_OPTIONS, "ifNoneMatch"];
export const CHANGE_OPTIONS = [...DATA_WRITE_OPTIONS, "ifMatch"];
export const PUT_OPTIONS = [...CHANGE_OPTIONS, "ifNoneMatch"];
export const BATCH_WRITE_OPTIONS = [...DATA_WRITE_OPTIONS, "ordered"];

/** Limits and read levels, which mean nothing to a call that lacks them. */
const ALWAYS_HARMLESS = ["consistency", "maxLagMs", "batchSize", "pageSize", "maxFailures"];
const applicationOptions = /* @__PURE__ */ new Set<string>();

/**
 * Makes all clients ignore these names where they are not options, instead of rejecting them.
 *
 * Use it if your options objects also carry fields of your own: `ignoreOptions("traceId")`.
 */
export function ignoreOptions(...names: string[]): void {
  names.forEach((name) => applicationOptions.add(name));
}

/** Whether a call that accepts `allowed` may ignore another option, so that calls can share one options object. */
export function isIgnorable(name: string, allowed: readonly string[]): boolean {
  if (applicationOptions.has(name)) {
    return true;
  }
  // Settings, update operators and transactions ignore nothing.
  if (!CALL_OPTIONS.every((option) => allowed.includes(option)) || allowed.includes("readOnly")) {
    return false;
  }
  const reads = allowed.includes("consistency");
  const writes = allowed.includes("idempotencyKey") || allowed.includes("maxFailures");
  const isForWrites = name === "idempotencyKey" || name === "onWrite";
  return ALWAYS_HARMLESS.includes(name) || (isForWrites && reads) || (name === "type" && writes && !reads);
}
