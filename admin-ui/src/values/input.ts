/** Converts typed text to the type of the attribute that it is meant for. */

import { isJsonNumber } from "themis-js/exact_number";
import { fromTyped, isNumber, parse } from "./json";
import { instantOf } from "./times";

/** `mixed` reads JSON, and anything else as text. */
export type ValueType = "number" | "boolean" | "time" | "string" | "mixed";

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
const IS_QUOTED = new RegExp(`^\\s*${QUOTED}\\s*$`);
const ITEM = new RegExp(`\\s*${QUOTED}\\s*(?=,|$)|[^,]+`, "g");
const GROUPED = /^[+-]?[1-9]\d{0,2}(,\d{3})+(\.\d+)?$/;
const TIME = /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?:[T ]\s*(\d\d?)(:\d\d)(:\d\d(?:\.\d+)?)?\s*(Z|UTC|[+-]\d\d:?\d\d)?)?$/i;

/** The type of an attribute, from how often a sample has it with each JSON type, and as a time. */
export function valueTypeOf(samples: readonly { types: Record<string, unknown>; times?: number }[]): ValueType {
  const kinds = samples.flatMap(({ types, times }) =>
    Object.entries(types).map(([kind, count]) => (kind === "string" && count === times ? "time" : kind)),
  );
  const [only, ...others] = new Set(kinds.filter((kind) => kind !== "null" && kind !== "array"));
  const type = (["number", "boolean", "time", "string"] as const).find((one) => one === only);
  return type && others.length === 0 ? type : "mixed";
}

/** Throws with the reason if the text is not of the type. Quotes make anything a string. */
export function readValue(typed: string, type: ValueType, locale?: string): unknown {
  const text = typed.trim();
  if (type === "mixed" || IS_QUOTED.test(text)) return fromTyped(typed);
  if (type === "number") return readNumber(text, locale);
  if (type === "time") return readTime(text);
  if (type === "string") return typed;
  if (!/^(true|false)$/i.test(text)) throw new Error(`"${text}" is neither true nor false.`);
  return text.toLowerCase() === "true";
}

/** Reads values that commas separate. One that has a comma is quoted. */
export function readList(typed: string, type: ValueType): unknown[] {
  const grouped = type === "number" && /\d+,0\d\d\b/.exec(typed);
  if (grouped) throw new Error(`${grouped[0]} could be one number or two. In a list, write thousands as in 1000.`);
  const items = (typed.match(ITEM) ?? []).map((item) => item.trim()).filter(Boolean);
  return items.map((item) => readValue(item, type));
}

function readNumber(text: string, locale: string | undefined): unknown {
  const hasDecimalComma = new Intl.NumberFormat(locale).format(0.5).includes(",");
  if (/^[+-]?\d+,\d+$/.test(text) && (hasDecimalComma || !GROUPED.test(text)))
    throw new Error(
      `Write ${text} with a decimal point or without a comma: ${text.replace(",", ".")} or ${text.replace(",", "")}.`,
    );
  const json = (GROUPED.test(text) ? text.replaceAll(",", "") : text)
    .replace(/^\+(?=[\d.])/, "")
    .replace(/^(-?)\./, "$10.")
    .replace(/^(-?)0+(?=\d)/, "$1");
  const value = isJsonNumber(json) ? parse(json) : undefined;
  if (!isNumber(value) || !isFinite(Number(value))) throw new Error(`"${text}" is not a number, such as -1.5.`);
  return value;
}

/** A date, or a time with its zone, which is UTC by default. */
function readTime(text: string): string {
  const [, year, month = "", day = "", hour, minutes = "", seconds = ":00", zone = "Z"] = TIME.exec(text) ?? [];
  const date = `${year ?? ""}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`;
  const time = hour ? `${date}T${hour.padStart(2, "0")}${minutes}${seconds}${zone.replace(/z|utc/i, "Z")}` : date;
  if (isNaN(instantOf(time)))
    throw new Error(`"${text}" is not a date or a time, such as 2026-01-08 or 2026-01-08 12:00.`);
  return time;
}
