import { expect, test } from "vitest";
import { attributes, edgesOf, partsOf, placeOf, scaleOf } from "./shapes";

test("columns are those of all rows, each with its scale", () => {
  const rows = [{ _key: "a", n: 1 }, { n: null, at: "2024-01-01T10:00:00Z" }, "bare"];
  expect(attributes(rows).map((one) => `${one.name} ${scaleOf(one, rows)}`)).toEqual([
    "(value) category",
    "n number",
    "at time",
    "_key category",
  ]);
});

test("the columns of a SQL statement keep its order", () => {
  const columns = [{ name: "_key" }, { name: "b" }, { name: "2" }];
  const row = { 2: "x", _key: "k", b: null };
  expect(attributes([row], columns).map(({ name, value }) => [name, value(row)])).toEqual([
    ["_key", "k"],
    ["b", null],
    ["2", "x"],
  ]);
});

test("an edge in several paths counts once, and parallel ones add up", () => {
  const edge = (_id: string) => ({ _id, _from: "v/a", _to: "v/b" });
  expect(edgesOf([{ edges: [edge("e/1")] }, { edges: [edge("e/1"), edge("e/2")] }, null, edge("f/1")])).toMatchObject([
    { from: "v/a", to: "v/b", collection: "e", count: 2 },
    { from: "v/a", to: "v/b", collection: "f", count: 1 },
  ]);
});

const POINT = { type: "Point", coordinates: [13, 52] };

test.each([
  { lat: 52, lon: 13 },
  { Latitude: 52, lng: 13 },
  { home: { lat: 52, long: 13 } },
  { location: [13, 52] },
  { geometry: POINT },
  POINT,
])("%j is a place", (row) => {
  expect(placeOf(row)).toEqual(POINT);
});

test.each([{ lat: 91, lon: 0 }, { lat: null, lon: 1 }, { type: "Polygon", coordinates: [1, 2] }, 5])(
  "%j is no place",
  (row) => {
    expect(placeOf(row)).toBeUndefined();
  },
);

test("collections and features are drawn part by part", () => {
  const line = { type: "MultiPoint", coordinates: [POINT.coordinates] };
  const both = { type: "GeometryCollection", geometries: [POINT, { type: "GeometryCollection", geometries: [line] }] };
  const features = [both, null].map((geometry) => ({ type: "Feature", geometry }));
  for (const row of [both, { shape: both }, { shape: { type: "FeatureCollection", features } }])
    expect(partsOf(placeOf(row))).toEqual([POINT, line]);
  expect(placeOf({ type: "GeometryCollection", geometries: [] })).toBeUndefined();
});
