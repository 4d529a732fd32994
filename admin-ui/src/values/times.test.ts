import { expect, test } from "vitest";
import { tickLabel, timeFormat } from "./format";
import { fromWallClock, instantOf, wallClock } from "./times";

test.each(["2026-01-08T00:00", "2026-01-08 00:00:00", "2026-01-08", "2026-01-08T05:30+0530"])(
  "%s is midnight in UTC",
  (text) => {
    expect(instantOf(text)).toBe(Date.UTC(2026, 0, 8));
  },
);

test.each([
  ["America/New_York", "2026-03-08T01:30:00", "2026-03-08T06:30Z"],
  ["America/New_York", "2026-03-08T03:30:00", "2026-03-08T07:30Z"],
  ["Asia/Kathmandu", "2026-01-01T00:00:00", "2025-12-31T18:15Z"],
  ["UTC", "2026-01-01T00:00:00", "2026-01-01T00:00Z"],
])("in %s, the clocks show %s at %s", (zone, clock, instant) => {
  expect(wallClock(instantOf(instant), zone)).toBe(clock);
  expect(fromWallClock(clock, zone)).toBe(instantOf(instant));
});

test("a time names its zone, unless it was stored without one", () => {
  expect(timeFormat({ zone: "UTC" })(0)).toContain("UTC");
  expect(timeFormat({})(0)).not.toMatch(/UTC|GMT/);
});

test("marks on an axis have all their digits", () => {
  expect([1234567.89, 0.00024, 2.5e-9].map(tickLabel)).toEqual(["1,234,567.89", "0.00024", "2.5e-9"]);
});
