import { expect, test } from "vitest";
import { merge } from "./merge";

test.each([
  ["different members", '{"a":1,"b":1}', '{"a":2,"b":1}', '{"a":1,"b":2}', '{"a":2,"b":2}'],
  ["inside an object", '{"o":{"a":1}}', '{"o":{"a":2}}', '{"o":{"a":1,"b":3}}', '{"o":{"a":2,"b":3}}'],
  ["a removal on each side", '{"a":1,"b":1}', '{"a":1}', '{"b":1}', "{}"],
  ["the same change", '{"a":1}', '{"a":null}', '{ "a": null }', '{"a":null}'],
  [
    "exact numbers",
    '{"n":9007199254740992}',
    '{"n":9007199254740993}',
    '{"n":9007199254740992,"f":1.0}',
    '{"n":9007199254740993,"f":1.0}',
  ],
  ["any name", "{}", '{"__proto__":1}', '{"":2}', '{"__proto__":1,"":2}'],
])("changes go together: %s", (_, base, theirs, mine, merged) => {
  const { text, changes } = merge({ base, theirs, mine }, {});
  expect(text).toBe(merged);
  expect(changes.filter(({ conflicts }) => conflicts)).toEqual([]);
});

test("a change against a removal clashes, and is decided by choice", () => {
  const documents = { base: '{"a/b":{"n":1}}', theirs: "{}", mine: '{"a/b":{"n":2}}' };
  expect(merge(documents, {}).changes).toMatchObject([{ pointer: "/a~1b", conflicts: true, taken: undefined }]);
  expect(merge(documents, { "/a~1b": "theirs" }).text).toBe(documents.theirs);
  expect(merge(documents, { "/a~1b": "mine" }).text).toBe(documents.mine);
});
