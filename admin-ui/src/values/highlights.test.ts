import { expect, test } from "vitest";
import { spansOf } from "./highlights";

const shown = (fragment: string) => spansOf(fragment).map(({ text, isMatch }) => (isMatch ? [text] : text));

test("a fragment is split at its marks", () => {
  expect(shown("<mark>Red</mark> or <mark>dark\nblue</mark>")).toEqual([["Red"], " or ", ["dark\nblue"]]);
  expect(shown("")).toEqual([]);
});

test("a document's markup comes back as text, unescaped once", () => {
  expect(shown("&lt;mark&gt;a&lt;/mark&gt; <mark>it&#x27;s</mark> &quot;&amp;lt;&quot;")).toEqual([
    "<mark>a</mark> ",
    ["it's"],
    ' "&lt;"',
  ]);
});
