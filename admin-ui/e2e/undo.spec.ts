/** Undoing a write from either history. */

import { expect } from "@playwright/test";
import { entity } from "./fixtures";
import { enter, test } from "./secured";

const STOCK = "FOR s IN stock SORT s._key RETURN [s.price, s.note]";

test("a bad update is undone after a preview, later edits stay, and the undo is undone", async ({ user, cluster }) => {
  for (const [price, key] of ["a", "b", "c"].entries())
    await cluster.request("PUT", entity("shop", "stock", key), { price: price + 1 });
  await enter(user, "boss", "query/shop");
  await user.run("FOR s IN stock UPDATE s WITH {price: 0} IN stock");
  await user.press("History", "tab");
  await user.expectText(/3 documents written ·/);
  await cluster.query("shop", "UPDATE 'a' WITH {note: 'kept'} IN stock");
  await cluster.query("shop", "UPDATE 'b' WITH {price: 20} IN stock");

  await user.press(/^Undo the write/);
  await expect(user.cells("Documents")).toHaveText(["stock", "0", "2", "0"]);
  await expect(user.rows("Conflicts")).toHaveText([/^stock\/b.*price/]);
  await expect(user.rows("Examples").filter({ hasText: "stock/c" })).toHaveText("stock/cprice03");
  await expect(user.byRole("dialog").getByRole("button", { name: "Undo", exact: true })).toBeDisabled();
  expect(await user.axeViolations()).toEqual([]);
  await user.press("Skip the conflicts, and undo the rest", "checkbox");
  await user.confirm("Undo");
  await user.expectText("2 documents set back, and 1 conflict skipped.");
  expect(await cluster.query("shop", STOCK)).toEqual([
    [1, "kept"],
    [20, null],
    [3, null],
  ]);

  await user.visit("data/shop/stock");
  await user.press("History");
  await user.choose("Documents, at least", "2");
  await expect(user.rows("Writes")).toHaveText([/bossstock: 2 updatedundo of /, /bossstock: 3 updatedFOR /]);
  await user.rows("Writes").first().getByRole("button").click();
  await user.byRole("dialog", /^Undo/).getByRole("button", { name: "Undo", exact: true }).click();
  await user.expectText("2 documents set back.");
  expect(await cluster.query("shop", STOCK)).toEqual([
    [0, "kept"],
    [20, null],
    [0, null],
  ]);
});
