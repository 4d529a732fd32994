/** Links along foreign keys, actions on collections, and links to saved queries. */

import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";
import { enter, test as secured } from "./secured";

test("a foreign key links to its parent, and stays editable", async ({ user, cluster, namespace }) => {
  const collections = `/namespaces/${namespace}/collections`;
  const foreign_keys = [{ fields: ["year", "code"], references: "invoices" }];
  for (const name of ["invoices", "lines"]) await cluster.request("POST", collections, { name, model: "relational" });
  await cluster.request("PUT", `${collections}/invoices/schema`, { schema: {}, primary_key: ["year", "code"] });
  await cluster.request("PUT", `${collections}/lines/schema`, { schema: {}, foreign_keys });
  await cluster.query(namespace, 'INSERT {year: 2026, code: "a/b,c", payer: "Zoe"} INTO invoices');
  await cluster.request("PUT", entity(namespace, "lines", "one"), { year: 2026, code: "a/b,c" });
  await cluster.request("PUT", entity(namespace, "lines", "two"), { year: null, code: "draft" });

  await user.visit(`data/${namespace}/lines/documents/one`);
  await expect(user.byRole("link", "2026, a/b,c")).toBeVisible();
  await expect(user.byRole("button", "draft")).toBeVisible();
  await expect(user.byRole("button", "Edit code")).toBeVisible();
  expect(await user.axeViolations()).toEqual([]);
  await user.press("a/b,c", "link");
  await expect(user.editor("Document")).toContainText("Zoe");
});

test("a query's rows link their foreign keys to parents that exist", async ({ user, cluster, namespace }) => {
  const collections = `/namespaces/${namespace}/collections`;
  const foreign_keys = [{ fields: ["customer"], references: "customers" }];
  for (const name of ["customers", "orders"]) await cluster.request("POST", collections, { name, model: "relational" });
  await cluster.request("PUT", `${collections}/customers/schema`, { schema: {}, primary_key: ["id"] });
  await cluster.request("PUT", `${collections}/orders/schema`, { schema: {}, foreign_keys });
  await cluster.query(namespace, 'INSERT {id: 41, name: "Zoe"} INTO customers');
  await cluster.request("PUT", entity(namespace, "orders", "one"), { customer: 41, total: 41 });
  await cluster.request("PUT", entity(namespace, "notes", "one"), { customer: 41 });

  await user.visit(`query/${namespace}`);
  await user.run(
    'FOR o IN orders FOR n IN notes FOR row IN [o, MERGE(o, {customer: "Zoe"}), n, {customer: 41}] RETURN row',
  );
  await expect(user.cells("Rows", 0).getByRole("link")).toHaveText(["41"]);
  await expect(user.cells("Rows", 1)).toContainText(["Zoe"]);
  await expect(user.rows("Rows").getByRole("link")).toHaveCount(1);
  expect(await user.axeViolations()).toEqual([]);
  await user.press("41", "link");
  await expect(user.editor("Document")).toContainText("Zoe");
});

test("a collection shows its size, and is renamed and truncated", async ({ user, cluster, namespace }) => {
  await cluster.request("PUT", entity(namespace, "drafts", "one"), { text: "x".repeat(200 * 1024) });
  await user.visit(`data/${namespace}/drafts`);
  await user.expectText("Size: 200 KiB");

  await user.press("Rename");
  await user.fill("New name", "notes");
  await user.confirm("Rename");
  await expect(user.byRole("heading", `${namespace} / notes`)).toBeVisible();
  await user.press("Truncate");
  await user.fill("Type its name", "notes");
  await user.confirm("Truncate");

  await user.expectText("Size: 0 B");
  expect(await cluster.query(namespace, "RETURN LENGTH(notes)")).toEqual([0]);
});

secured("a reader makes a link to a saved query that needs no login", async ({ user }) => {
  await enter(user, "rita", "query/shop");
  await user.press("Link to All");
  const url = user.byRole("textbox", "URL");
  expect((await fetch(await url.inputValue())).status).toBe(401);

  await user.press("Add a token");

  await expect(url).toHaveValue(/token=/);
  expect(await (await fetch(await url.inputValue())).text()).toContain("lamp");
});
