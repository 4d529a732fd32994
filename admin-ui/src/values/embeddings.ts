/** Recognizes embeddings, which are shown folded: their numbers mean nothing to a reader. */

import { isNumber, isObject, stringify } from "./json";

const DIMENSIONS_MIN = 32;
const NAMED = /embedding|vector/i;

/** Whether a numeric array with this name and length is an embedding. */
export const isEmbeddingSize = (name: string, length: number): boolean =>
  length >= (NAMED.test(name) ? 2 : DIMENSIONS_MIN);

export function isEmbedding(name: string, value: unknown): value is number[] {
  return Array.isArray(value) && isEmbeddingSize(name, value.length) && value.every(isNumber);
}

export const vectorLabel = (dimensions: number): string => `vector(${dimensions})`;

/** The start of a value as JSON, with embeddings folded. It stops soon after `length` characters. */
export function folded(value: unknown, length: number, name = ""): string {
  if (isEmbedding(name, value)) return vectorLabel(value.length);
  if (!isObject(value) && !Array.isArray(value)) return stringify(value);
  const named = isObject(value);
  let text = named ? "{" : "[";
  for (const [key, inner] of Object.entries(value)) {
    if (text.length > length) return text;
    if (text.length > 1) text += ",";
    if (named) text += `${JSON.stringify(key)}:`;
    text += folded(inner, length - text.length, named ? key : "");
  }
  return text + (named ? "}" : "]");
}

/** The lines of indented JSON on which an embedding opens, counted from 0. */
export function embeddingLines(text: string): number[] {
  const found: number[] = [];
  let open: { at: number; name: string } | undefined;
  text.split("\n").forEach((line, at) => {
    if (open && /^\s*-?\d/.test(line)) return;
    if (open && /^\s*\]/.test(line) && isEmbeddingSize(open.name, at - open.at - 1)) found.push(open.at);
    open = line.endsWith("[") ? { at, name: line } : undefined;
  });
  return found;
}
