/**
 * Run-time validation of JSON responses.
 *
 * Missing or mistyped fields are an error; unknown fields are ignored, because a newer server may send more. The
 * validators of the specification's models are generated (`_generated/shapes.ts`).
 */

/** A type guard for a decoded JSON value. */
export type Shape<T> = (value: unknown) => value is T;

/** Validates one field. */
export type Validator = (value: unknown) => boolean;
type Validators<T> = { readonly [K in keyof Required<T>]: Validator };

/** Accepts any JSON value. */
export const anything: Validator = (value) => value !== undefined;
export const text: Validator = (value) => typeof value === "string";
export const flag: Validator = (value) => typeof value === "boolean";
export const integer: Validator = (value) => Number.isInteger(value);
export const number: Validator = (value) => typeof value === "number";
export const optional =
  (validate: Validator): Validator =>
  (value) =>
    value === undefined || validate(value);
export const nullable =
  (validate: Validator): Validator =>
  (value) =>
    value === null || validate(value);
export const list =
  (validate: Validator): Validator =>
  (value) =>
    Array.isArray(value) && value.every(validate);

/** A fixed-length tuple with one validator per element. */
export const pair =
  (...validators: readonly Validator[]): Validator =>
  (value) =>
    Array.isArray(value) &&
    value.length === validators.length &&
    validators.every((validate, index) => validate(value[index]));

/** Accepts any JSON object. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** An object whose fields pass these validators. */
export function record<T>(validators: Validators<T>): Shape<T> {
  const entries = Object.entries<Validator>(validators);
  return (value): value is T => {
    if (!isObject(value)) {
      return false;
    }
    for (const [name, validate] of entries) {
      if (!validate(value[name])) {
        return false;
      }
    }
    return true;
  };
}
