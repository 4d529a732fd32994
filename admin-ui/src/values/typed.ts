/** A value as the user edits it: a text and its type. It stays text, so that no number is rounded. */

import { compact } from "./json";

export const KINDS = ["string", "number", "boolean", "JSON"] as const;
export type Kind = (typeof KINDS)[number];

export interface Input {
  kind: Kind;
  text: string;
}

export function kindOf(value: unknown): Kind {
  if (typeof value === "bigint") return "number";
  return KINDS.find((kind) => kind === typeof value) ?? "JSON";
}

/** Converts an attribute's JSON. A null or missing one starts empty, with the `usual` type. */
export function inputOf(json: string | undefined, usual: Kind): Input {
  if (json === undefined || json === "null") return { kind: usual, text: "" };
  const value: unknown = JSON.parse(json);
  if (typeof value !== "string") return { kind: kindOf(value), text: json };
  // A text field would turn a carriage return into a line feed.
  return value.includes("\r") ? { kind: "JSON", text: json } : { kind: "string", text: value };
}

/** Throws if the text is not of its type. */
export function jsonOf({ kind, text }: Input): string {
  if (kind === "string") return JSON.stringify(text);
  const expected = {
    number: "a number, such as -1.5",
    boolean: "true or false",
    JSON: 'JSON, such as null or [1, "a"]',
  };
  const fault = `Enter ${expected[kind]}, or choose another type.`;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new Error(fault, { cause });
  }
  if (kind !== "JSON" && kindOf(value) !== kind) throw new Error(fault);
  return compact(text);
}
