import { expect, test } from "vitest";
import { seriesOf, usualAxis, usualSplit } from "./series";
import { attributes, scaleOf } from "./shapes";

const T = 1_767_225_600_000;

function chart(rows: unknown[], value: string) {
  const all = attributes(rows);
  const along = usualAxis(all, rows);
  const axis = along ? scaleOf(along, rows) : "number";
  const values = all.filter(({ name }) => name === value);
  return { along: along?.name, axis, ...seriesOf(rows, { along, axis, values, split: usualSplit(all, along, rows) }) };
}

test("points run along their time, one series for each tag, also if their times differ", () => {
  const point = (host: string, usage: number, after: number) => ({ dc: "fra", host, usage, time: T + after });
  expect(chart([point("a", 1, 0), point("a", 2, 2), point("b", 7, 1), point("b", 8, 3)], "usage")).toMatchObject({
    axis: "time",
    names: ["host=a", "host=b"],
    points: [
      { x: T, values: [1, null] },
      { x: T + 1, values: [null, 7] },
      { x: T + 2, values: [2, null] },
      { x: T + 3, values: [null, 8] },
    ],
  });
});

test("points without tags run along their time, not their value", () => {
  expect(chart([{ usage: 5, time: T }], "usage")).toMatchObject({ along: "time", names: ["usage"] });
});

test("named rows stay bars, and rows at one place are all kept", () => {
  const rows = ["a", "b"].map((maker) => ({ maker, since: "2020-01-01T00:00:00Z", n: 1 }));
  expect(chart(rows, "n")).toMatchObject({ along: "maker", axis: "category", names: ["n"] });
  const twins = [1, 2].map((y) => ({ x: 0, y }));
  expect(chart(twins, "y").points.map(({ values }) => values)).toEqual([[1], [2]]);
});
