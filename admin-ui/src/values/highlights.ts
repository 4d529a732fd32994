/** Reads the highlighted fragments of a search, so that they can be shown without being parsed as HTML. */

export interface Span {
  text: string;
  isMatch: boolean;
}

const ENTITIES: Record<string, string> = {
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&#x27;": "'",
  "&#39;": "'",
};

/** Splits a fragment at its `<mark>` tags, and unescapes the text between them. */
export function spansOf(fragment: string): Span[] {
  return fragment
    .split(/<mark>(.*?)<\/mark>/s)
    .map((part, at) => ({ text: part.replace(/&#?\w+;/g, (name) => ENTITIES[name] ?? name), isMatch: at % 2 === 1 }))
    .filter(({ text }) => text !== "");
}
