/** JSON Merge Patch (RFC 7396) on the text of objects. Values are not parsed, so numbers keep all their digits. */

/** The members of an object by name, each as its JSON. */
export type Members = Map<string, string>;

/** Splits the valid JSON of an object into its members. */
export function membersOf(text: string): Members {
  const members: Members = new Map();
  let depth = 0;
  let name: string | null = null;
  let start = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') {
      const opening = at;
      at = closingQuote(text, at);
      name ??= JSON.parse(text.slice(opening, at + 1)) as string;
    } else if (char === "{" || char === "[") {
      depth++;
    } else if (depth > 1) {
      depth -= char === "}" || char === "]" ? 1 : 0;
    } else if (char === ":") {
      start = at + 1;
    } else if ((char === "," || char === "}") && name !== null) {
      members.set(name, text.slice(start, at).trim());
      name = null;
    }
  }
  return members;
}

/** Splits the valid JSON of an array of objects into its items. */
export function itemsOf(text: string): string[] {
  const items: string[] = [];
  for (let at = 0, depth = 0, start = 0; at < text.length; at++) {
    if (text[at] === '"') {
      at = closingQuote(text, at);
    } else if (text[at] === "{" && depth++ === 0) {
      start = at;
    } else if (text[at] === "}" && --depth === 0) {
      items.push(text.slice(start, at + 1));
    }
  }
  return items;
}

function closingQuote(text: string, opening: number): number {
  let at = opening + 1;
  while (at < text.length && text[at] !== '"') {
    at += text[at] === "\\" ? 2 : 1;
  }
  return at;
}

/** The JSON of the object with these members. */
function objectOf(members: Members): string {
  return `{${Array.from(members, ([name, value]) => `${JSON.stringify(name)}:${value}`).join(",")}}`;
}

/** The document with the patch merged in. */
export function applyPatch(document: string, patch: string): string {
  const members = membersOf(document);
  for (const [name, value] of membersOf(patch)) {
    const target = members.get(name);
    if (value === "null") {
      members.delete(name);
    } else {
      members.set(name, isObject(value) ? applyPatch(isObject(target) ? target : "{}", value) : value);
    }
  }
  return objectOf(members);
}

/**
 * One patch that has the effect of both on every document; null if there is none.
 *
 * `{"a": null}` and then `{"a": {"b": 1}}` replace `a` with an object, which no single patch can do.
 */
export function composePatches(first: string, second: string): string | null {
  const members = membersOf(first);
  for (const [name, value] of membersOf(second)) {
    const earlier = members.get(name);
    if (earlier === undefined || !value.startsWith("{")) {
      members.set(name, value);
      continue;
    }
    const composed = isObject(earlier) ? composePatches(earlier, value) : null;
    if (composed === null) {
      return null;
    }
    members.set(name, composed);
  }
  return objectOf(members);
}

function isObject(json: string | undefined): json is `{${string}` {
  return json?.startsWith("{") === true;
}
