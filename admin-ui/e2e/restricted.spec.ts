/** Writes and exports of users who hold one role in one namespace. */

import { expect } from "@playwright/test";
import { enter, logOut, test } from "./secured";

test("a writer learns the outcome of a lost response, and the history is not the next user's", async ({
  user,
  page,
  cluster,
  refusals,
}) => {
  await enter(user, "wendy", "query/shop");
  refusals.length = 0;
  await page.route("**/query/aql", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await user.run("INSERT {_key: 'lost', price: 19.90} INTO items RETURN NEW.price");
  await expect(user.cells("Rows")).toHaveText(["1", "19.90"]);
  await user.visit("data/shop/items/documents/lost");
  await user.press("Delete");
  await user.confirm("Delete");
  await user.expectText("1 document is deleted.");
  expect(refusals).toEqual([]);
  await logOut(user);

  await enter(user, "rita", "query/shop");
  await user.run("FOR i IN items RETURN i.price");
  await user.press("Export");
  expect(await user.download("Download all rows")).toContain("30");
  await user.expectText("The export is complete.");
  await user.run("REMOVE 'lamp' IN items");
  await user.press("History", "tab");
  await expect(user.byRole("region", "Library").getByRole("listitem")).toHaveText([/Forbidden/, /1 row/]);
  expect(await cluster.query("shop", "RETURN LENGTH(items)")).toEqual([1]);
});
