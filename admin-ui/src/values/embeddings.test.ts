import { expect, test } from "vitest";
import { embeddingLines, folded } from "./embeddings";
import { indented, stringify } from "./json";

const long = Array.from({ length: 40 }, (_, at) => -at / 7);
const DOCUMENT = { at: [13, 52], embedding: [1, 0], parts: [{ v: long }], mixed: [...long, "x"] };

test("embeddings are folded at any depth, and other arrays are not", () => {
  const text = folded(DOCUMENT, 80);
  expect(text).toContain('{"at":[13,52],"embedding":vector(2),"parts":[{"v":vector(40)}],"mixed":[0,-0.14');
  expect(text.length).toBeLessThan(120);
});

test("the editor folds the same arrays", () => {
  const text = indented(stringify(DOCUMENT));
  expect(embeddingLines(text).map((at) => text.split("\n")[at]?.trim())).toEqual(['"embedding": [', '"v": [']);
});
