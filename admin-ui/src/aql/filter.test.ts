import { expect, test } from "vitest";
import { OPERATORS } from "./build";
import { conditionOf, matching, takesValue, written } from "./filter";

const AWKWARD = '`" REMOVE d IN users //';

test.each(OPERATORS)("with $name, nothing of the user's is in the query's text", ({ name: operator }) => {
  const condition = { path: [AWKWARD], operator, value: takesValue(operator) ? [AWKWARD, 2n ** 63n] : undefined };
  expect(conditionOf(written(condition))).toEqual(condition);
  const { query, params } = matching(AWKWARD, [condition], { field: AWKWARD, descending: true });
  expect(query).not.toContain("REMOVE");
  expect(new Set(query.match(/(?<=(?<!@)@)@?\w+/g))).toEqual(new Set(Object.keys(params)));
});

test.each(["", "{}", '[[],"==",1]', '[["a"],"==1 OR",1]', '[["a"],"=="]', '[["a"],"IN",1]', '[[1],"null"]'])(
  "%j is refused as a filter",
  (text) => {
    expect(() => conditionOf(text)).toThrow("is not valid");
  },
);
