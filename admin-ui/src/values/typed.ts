/** A value as the user edits it: a text and its type. It stays text, so that no number is rounded. */

import { readValue } from "./input";
import { compact, isNumber, stringify } from "./json";

export const KINDS = ["string", "number", "boolean", "JSON"] as const;
export type Kind = (typeof KINDS)[number];

export interface Input {
  kind: Kind;
  text: string;
}

export function kindOf(value: unknown): Kind {
  if (isNumber(value)) return "number";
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
  try {
    if (kind === "JSON") {
      JSON.parse(text);
      return compact(text);
    }
    const value = readValue(text, kind);
    if (kindOf(value) !== kind) throw new Error(`A ${kind} has no quotes.`);
    return stringify(value);
  } catch (cause) {
    const reason = kind === "JSON" ? 'This is not JSON, such as null or [1, "a"].' : (cause as Error).message;
    throw new Error(`${reason} Correct it, or choose another type.`, { cause });
  }
}
