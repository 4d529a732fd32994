import { expect, test } from "vitest";
import type { Api } from "@/api/call";
import {
  defaultFields,
  facetFields,
  requestOf,
  scalarFields,
  serializeRefinement,
  stateOf,
  textFields,
  valuesAt,
} from "./request";

const field = (path: string, type: string, names?: string[]) => ({ path, documents: 1, types: { [type]: 1 }, names });
const SAMPLE = [
  field("_from", "string", ["_from"]),
  field("title", "string", ["title"]),
  field("a.b", "string", ["a.b"]),
  field("year", "number", ["year"]),
  field("tags", "array", ["tags"]),
  field("tags[*]", "string"),
  field("notes", "array", ["notes"]),
  field("notes[*]", "object"),
  field("notes[*].text", "string"),
];

test("the address becomes a request in which values keep their types", () => {
  const parameters = new URLSearchParams({ q: "red ", in: "title", facet: "year", page: "3" });
  parameters.append("is", serializeRefinement(["id", 2n ** 60n]));
  parameters.append("is", serializeRefinement(["zip", "007"]));
  expect(requestOf(stateOf(parameters))).toMatchObject({
    query: "red ",
    fields: { title: 1 },
    filter: { $and: [{ id: { $eq: 2n ** 60n } }, { zip: { $eq: "007" } }] },
    facets: ["year"],
    offset: 20,
  });
  expect(requestOf(stateOf(new URLSearchParams("page=-1")))).toMatchObject({ query: "", filter: undefined, offset: 0 });
});

test("a request asks only for what the results show", () => {
  const parameters = new URLSearchParams("in=notes[*].text&show=notes.by&sort=-year&group=maker.name");
  const { sort, group_by, projection } = requestOf(stateOf(parameters));
  expect([sort, group_by, projection]).toEqual([["-year"], "maker.name", { notes: 1, year: 1, maker: 1 }]);
});

test.each(["year>1", '["year"]', "[1,2]"])("the refinement %s is refused", (is) => {
  expect(() => stateOf(new URLSearchParams({ is }))).toThrow("is not valid");
});

test("only fields that a path can name are offered", () => {
  expect(textFields(SAMPLE)).toEqual(["title", "tags[*]", "notes[*].text"]);
  expect(facetFields(SAMPLE)).toEqual(["_from", "title", "year", "tags"]);
  expect(scalarFields(SAMPLE)).toEqual(["_from", "title", "year"]);
});

test("a full-text index chooses the default fields", () => {
  const index = (type: string, name: string) => ({ type, fields: [name] }) as Api["Index"];
  expect(defaultFields([index("persistent", "year"), index("fulltext", "body")], SAMPLE)).toEqual(["body"]);
  expect(defaultFields([index("persistent", "year")], SAMPLE)).toEqual(["title", "tags[*]", "notes[*].text"]);
});

test("a path leads into arrays, and not into prototypes", () => {
  expect(valuesAt({ notes: [{ text: "a" }, {}, { text: ["b", "c"] }] }, "notes[*].text")).toEqual(["a", "b", "c"]);
  expect(valuesAt({}, "constructor")).toEqual([]);
});
