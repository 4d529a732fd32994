import { expect, test } from "vitest";
import { takesValue } from "./comparison";
import { conditionOf, FILTER_OPERATORS, matching, sorted, serializeCondition } from "./filter";

const AWKWARD = '`" REMOVE d IN users //';

test.each(FILTER_OPERATORS)("with $name, nothing of the user's is in the query's text", async ({ name: operator }) => {
  for (const name of [AWKWARD, "_from"]) {
    const condition = { path: [name], operator, value: takesValue(operator) ? [AWKWARD, 2n ** 63n] : undefined };
    expect(conditionOf(serializeCondition(condition))).toEqual(condition);
    const loop = await matching([condition], () => Promise.resolve({ query: "FOR d IN items", params: {} }));
    const { query, params } = sorted(loop, { field: AWKWARD, descending: true });
    expect(query).not.toContain("REMOVE");
    expect(new Set(query.match(/(?<=(?<!@)@)@?\w+/g))).toEqual(new Set(Object.keys(params)));
  }
});

test.each(["a.b", "$or", "", "plain"])("the member %j is bound by its own name", async (name) => {
  const { params } = await matching([{ path: ["top", name], operator: "null" }], (filter) => {
    const [path = ""] = (filter.$and as object[]).flatMap(Object.keys);
    expect(path).toMatch(/^top\.[\w-]+$/);
    return Promise.resolve({ query: "", params: { v0: path.split("."), v1: null } });
  });
  expect(params).toEqual({ v0: ["top", name], v1: null });
});

test.each(["", "{}", '[[],"==",1]', '[["a"],"==1 OR",1]', '[["a"],"=="]', '[["a"],"IN",1]', '[[1],"null"]'])(
  "%j is refused as a filter",
  (text) => {
    expect(() => conditionOf(text)).toThrow("is not valid");
  },
);
