import { expect, test } from "vitest";
import { stringify } from "@/values/json";
import { isSame, parameterValues, writes } from "./draft";

test("only parameters that are used and filled in are sent, and a collection's name is text", () => {
  const typed = { "@c": "2024", a: "2024", b: "", gone: "1" };
  expect(parameterValues({ query: "FOR d IN @@c RETURN [@a, @b]", typed })).toEqual({ "@c": "2024", a: 2024 });
});

test("the parameters of SQL keep their digits, and are not those of AQL", () => {
  const typed = { 1: "9007199254740993", 2: "0.10000000000000000001", a: "1" };
  const values = parameterValues({ language: "sql", query: "SELECT $1, $2, @a", typed });
  expect(stringify(values)).toBe('{"1":9007199254740993,"2":0.10000000000000000001}');
});

test("SQL is never taken for a write", () => {
  const query = "SELECT replace(name, 'a', 'b') FROM users";
  expect([writes({ query }), writes({ language: "sql", query })]).toEqual([true, false]);
});

test("one text in two languages is two queries, and one without a language is AQL", () => {
  const draft = { namespace: "shop", query: "x", typed: {} };
  expect(isSame(draft, { ...draft, language: "sql" })).toBe(false);
  expect(isSame(draft, { ...draft, language: "aql" })).toBe(true);
});
