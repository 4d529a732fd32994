/**
 * Run-time validation of JSON responses.
 *
 * Missing or mistyped fields are an error; unknown fields are ignored, because a newer server may send more. The
 * validators of the specification's models are generated (`_generated/shapes.ts`).
 */

/** Whether a value from JSON is of a type. */
export type Shape<T> = (value: unknown) => value is T;

/** Whether a value is what a member has to be. */
export type Test = (value: unknown) => boolean;
type Tests<T> = { readonly [K in keyof Required<T>]: Test };

/** Whatever JSON has. */
export const anything: Test = (value) => value !== undefined;
export const text: Test = (value) => typeof value === "string";
export const flag: Test = (value) => typeof value === "boolean";
export const integer: Test = (value) => Number.isInteger(value);
export const number: Test = (value) => typeof value === "number";
export const optional =
  (test: Test): Test =>
  (value) =>
    value === undefined || test(value);
export const nullable =
  (test: Test): Test =>
  (value) =>
    value === null || test(value);
export const list =
  (test: Test): Test =>
  (value) =>
    Array.isArray(value) && value.every(test);

/** A list of so many places, each with a test of its own. */
export const pair =
  (...tests: readonly Test[]): Test =>
  (value) =>
    Array.isArray(value) && value.length === tests.length && tests.every((test, place) => test(value[place]));

/** An object of whatever members: a document, figures. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** An object whose members pass these tests. */
export function record<T>(tests: Tests<T>): Shape<T> {
  const entries = Object.entries<Test>(tests);
  return (value): value is T => {
    if (!isObject(value)) {
      return false;
    }
    for (const [name, test] of entries) {
      if (!test(value[name])) {
        return false;
      }
    }
    return true;
  };
}
