/** Validation of arguments. Each `check` function throws ConfigurationError for an invalid value. */

import { ConfigurationError } from "./errors.js";
import { isIgnorable } from "./option_names.js";

/** The longest timeout: a day. */
export const TIMEOUT_MS_MAX = 86_400_000;
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$/;
const USER_NAME = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?$/;
export const VISIBLE = /^[!-~]+$/;
const NO_SIGNAL: Pick<AbortSignal, "addEventListener"> = { addEventListener: () => undefined };
const SHOWN_CHARS = 80;

/** The error "`name` must be `requirement`, got `value`". Not for secrets, since it quotes strings. */
export function invalidArgument(name: string, requirement: string, value: unknown): ConfigurationError {
  return new ConfigurationError(`${name} must be ${requirement}, got ${describe(value)}`);
}

/** The built-in type of a value, such as "Map". Unlike `instanceof`, it works across realms. */
export function typeTag(value: unknown): string {
  const text = Object.prototype.toString.call(value);
  // Encoding asks for the tag of every object, and slicing allocates.
  return text === "[object Object]" ? "Object" : text.slice(8, -1);
}

function describe(value: unknown): string {
  if (typeof value === "string") {
    return JSON.stringify(value.slice(0, SHOWN_CHARS));
  }
  return Object(value) === value ? typeTag(value) : String(value);
}

/** Validates an identifier such as a namespace or collection name. */
export function checkName(name: unknown, what: string): string {
  if (typeof name !== "string" || !NAME.test(name)) {
    throw invalidArgument(what, '1 to 63 letters, digits, "_", "." or "-", not starting with "." or "-"', name);
  }
  return name;
}

/** Validates the name of a user. */
export function checkUserName(name: unknown): string {
  if (typeof name !== "string" || !USER_NAME.test(name)) {
    const rule = 'an e-mail address, or 1 to 63 letters, digits, "_", "." or "-", not starting with "." or "-"';
    throw invalidArgument("user", rule, name);
  }
  return name;
}

/** Validates a string against a pattern. */
export function checkText(text: string, what: string, form: RegExp, rule: string): string {
  if (typeof text !== "string" || !form.test(text)) {
    throw new ConfigurationError(`${what} must be ${rule}`);
  }
  return text;
}

/** Validates that a string is one of `choices`. */
export function checkChoice<T extends string>(choice: T, what: string, choices: readonly T[]): T {
  if (!choices.includes(choice)) {
    throw invalidArgument(what, `one of ${choices.join(", ")}`, choice);
  }
  return choice;
}

/** Applies a validator unless the value is undefined. */
export function ifDefined<T, D extends unknown[]>(
  check: (value: T, ...details: D) => T,
  value: T | undefined,
  ...details: D
): T | undefined {
  return value === undefined ? undefined : check(value, ...details);
}

/** Validates a timeout in milliseconds. */
export function checkTimeout(timeoutMs: number, what = "timeout"): number {
  if (typeof timeoutMs !== "number" || !(timeoutMs > 0 && timeoutMs <= TIMEOUT_MS_MAX)) {
    throw invalidArgument(what, `positive and at most ${String(TIMEOUT_MS_MAX)} ms`, timeoutMs);
  }
  return timeoutMs;
}

/** Validates an abort signal. */
export function checkSignal(signal: AbortSignal | undefined): AbortSignal | undefined {
  // Accepts null, like fetch. Not `instanceof`: iframes and test environments have their own AbortSignal class.
  if (typeof (signal ?? NO_SIGNAL).addEventListener !== "function") {
    throw invalidArgument("signal", "an AbortSignal, such as controller.signal", signal);
  }
  return signal ?? undefined;
}

/** Validates that a value is an object. The error omits the value, which may be a URL with a password. */
export function checkObject(value: unknown, what: string, example: string): void {
  if (typeof value !== "object" || value === null) {
    throw new ConfigurationError(`${what} must be an object such as ${example}`);
  }
}

/** Rejects unknown options: ignoring a misspelled `ifMatch` would make a write unconditional. */
export function checkOptionNames<O extends object>(options: O, allowed: readonly string[]): O {
  checkOptionsObject(options);
  for (const name in options) {
    if (name === "onWrite" && options[name] !== undefined && typeof options[name] !== "function") {
      throw invalidArgument(name, "a function", options[name]);
    }
    if (options[name] !== undefined && !allowed.includes(name) && !isIgnorable(name, allowed)) {
      const similar = allowed.find((candidate) => canonicalName(candidate) === canonicalName(name));
      const hint =
        similar === undefined
          ? `supported options: ${allowed.join(", ") || "none"}; see also ignoreOptions()`
          : `did you mean ${similar}?`;
      throw new ConfigurationError(`unsupported option ${name.slice(0, SHOWN_CHARS)}; ${hint}`);
    }
  }
  return options;
}

function canonicalName(name: string): string {
  return name.replace(/[-_]/g, "").toLowerCase().replace(/ms$/, "");
}

function checkOptionsObject(options: unknown): void {
  // "Module" is a configuration file imported with `import * as`.
  if (!["Object", "Module"].includes(typeTag(options))) {
    throw new ConfigurationError(`options must be a plain object, got ${typeTag(options)}`);
  }
}

/** Adds options that a handle or a positional argument determines, and rejects conflicting ones. */
export function bindOptions<O extends object, B extends object>(options: O, bound: B): O & B {
  checkOptionsObject(options);
  for (const [name, value] of Object.entries(bound)) {
    if (((options as Record<string, unknown>)[name] ?? value) !== value) {
      throw new ConfigurationError(`the option ${name} conflicts with the value set by the handle or another argument`);
    }
  }
  return { ...options, ...bound };
}

/** Validates a positive integer. */
export function checkCount(count: number, what: string): number {
  if (!Number.isSafeInteger(count) || count < 1) {
    throw invalidArgument(what, "a positive integer", count);
  }
  return count;
}

/** Validates a bearer token. The error omits the value. */
export function checkToken(token: unknown): string {
  if (typeof token !== "string" || !VISIBLE.test(token)) {
    throw new ConfigurationError("token must be a non-empty string of visible ASCII characters");
  }
  return token;
}

/** Validates an idempotency key. */
export function checkIdempotencyKey(key: string): string {
  if (typeof key !== "string" || key.length > 255 || !VISIBLE.test(key)) {
    throw invalidArgument("idempotencyKey", "1 to 255 visible ASCII characters", key);
  }
  return key;
}

/** Copies the keys of a call. A string would be iterated character by character. */
export function checkKeys<K>(keys: Iterable<K>): K[] {
  if (Object(keys) !== keys || !(Symbol.iterator in Object(keys))) {
    throw invalidArgument("keys", "an array or another iterable", keys);
  }
  return [...keys];
}
