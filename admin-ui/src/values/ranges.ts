/** The arithmetic of zooming along an axis. */

export interface Range {
  from: number;
  to: number;
}

/** The part of a range between two fractions of its length, which may lie outside 0 to 1. */
export function partOf({ from, to }: Range, start: number, end: number): Range {
  return { from: from + (to - from) * Math.min(start, end), to: from + (to - from) * Math.max(start, end) };
}

/** Shifts a range into the bounds; undefined if it would cover them. */
export function fitInto(bounds: Range, range: Range): Range | undefined {
  const length = range.to - range.from;
  if (length >= bounds.to - bounds.from) return undefined;
  const from = Math.min(Math.max(range.from, bounds.from), bounds.to - length);
  return { from, to: from + length };
}
