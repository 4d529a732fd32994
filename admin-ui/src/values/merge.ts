/** Three-way merge of JSON documents. It works on text, so `1.0` and the order of attributes survive. */

import { parseTree } from "jsonc-parser";
import { compact } from "./json";

/** A value as JSON; undefined if the attribute is missing. */
type Text = string | undefined;
export type Side = "theirs" | "mine";

export interface Change {
  /** The location, as a JSON pointer. */
  pointer: string;
  base: Text;
  theirs: Text;
  mine: Text;
  /** Both sides changed it differently. */
  conflicts: boolean;
  /** The side whose value wins; undefined while a conflict is unresolved. */
  taken: Side | undefined;
}

/** The text of each member of an object; undefined for other values. */
export function members(text: Text): Map<string, string> | undefined {
  if (!text?.startsWith("{")) return undefined;
  const found = new Map<string, string>();
  for (const { children: [name, value] = [] } of parseTree(text)?.children ?? []) {
    if (name && value) found.set(String(name.value), text.slice(value.offset, value.offset + value.length));
  }
  return found;
}

/** Merges objects key by key, and treats arrays as single values. `chosen` resolves conflicts by pointer. */
export function merge(
  documents: Record<"base" | Side, string>,
  chosen: Readonly<Record<string, Side>>,
): { text: string; changes: Change[] } {
  const changes: Change[] = [];

  function at(pointer: string, base: Text, theirs: Text, mine: Text): Text {
    if (base === theirs && base === mine) return base;
    const [old, their, my] = [base, theirs, mine].map(members);
    if (old && their && my) {
      const parts = [...new Set([...their.keys(), ...my.keys()])].flatMap((name) => {
        const below = `${pointer}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;
        const value = at(below, old.get(name), their.get(name), my.get(name));
        return value === undefined ? [] : `${JSON.stringify(name)}:${value}`;
      });
      return `{${parts.join(",")}}`;
    }
    const conflicts = theirs !== base && mine !== base && mine !== theirs;
    const changedSide = mine === base ? "theirs" : "mine";
    const taken = conflicts ? chosen[pointer] : changedSide;
    changes.push({ pointer, base, theirs, mine, conflicts, taken });
    return taken === "theirs" ? theirs : mine;
  }

  return { text: at("", compact(documents.base), compact(documents.theirs), compact(documents.mine)) ?? "{}", changes };
}

/** An object with one member set. The others keep their text and their order. */
export function withMember(object: string, name: string, value: string): string {
  const all = new Map(members(compact(object))).set(name, value);
  return `{${[...all].map(([key, text]) => `${JSON.stringify(key)}:${text}`).join(",")}}`;
}
