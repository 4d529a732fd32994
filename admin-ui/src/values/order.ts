import { isNumber, stringify } from "./json";

const collator = new Intl.Collator(undefined, { numeric: true });

function rank(value: unknown): number {
  if (value === undefined || value === null) return 0;
  if (typeof value === "boolean") return 1;
  if (isNumber(value)) return 2;
  return typeof value === "string" ? 3 : 4;
}

/** Orders numbers that round to the same double. */
function compareDigits(a: number | bigint, b: number | bigint): number {
  const [left, right] = [String(a), String(b)];
  return (Number(left > right) - Number(left < right)) * Math.sign(Number(a));
}

/** Orders values of any type: null, booleans, numbers, strings, then arrays and objects. */
export function compare(a: unknown, b: unknown): number {
  if (isNumber(a) && isNumber(b)) return Number(a > b) - Number(a < b) || compareDigits(a, b);
  if (typeof a === "string" && typeof b === "string") return collator.compare(a, b);
  return rank(a) - rank(b) || collator.compare(stringify(a ?? null), stringify(b ?? null));
}
