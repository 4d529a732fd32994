/** Links along foreign keys, actions on collections, and links to saved queries. */

import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";
import { enter, test as secured } from "./secured";

test("a foreign key links to its parent, and stays editable", async ({ user, cluster, namespace }) => {
  const collections = `/namespaces/${namespace}/collections`;
  const foreign_keys = [{ fields: ["year", "code"], references: "invoices" }];
  for (const name of ["invoices", "lines"]) await cluster.ask("POST", collections, { name, model: "relational" });
  await cluster.ask("PUT", `${collections}/invoices/schema`, { schema: {}, primary_key: ["year", "code"] });
  await cluster.ask("PUT", `${collections}/lines/schema`, { schema: {}, foreign_keys });
  await cluster.query(namespace, 'INSERT {year: 2026, code: "a/b,c", payer: "Zoe"} INTO invoices');
  await cluster.ask("PUT", entity(namespace, "lines", "one"), { year: 2026, code: "a/b,c" });
  await cluster.ask("PUT", entity(namespace, "lines", "two"), { year: null, code: "draft" });

  await user.visit(`data/${namespace}/lines/documents/one`);
  await expect(user.the("link", "2026, a/b,c")).toBeVisible();
  await expect(user.the("button", "draft")).toBeVisible();
  await expect(user.the("button", "Edit code")).toBeVisible();
  expect(await user.barriers()).toEqual([]);
  await user.page.screenshot({ path: "/tmp/schema-pics/fk.png" });
  await user.press("a/b,c", "link");
  await expect(user.editor("Document")).toContainText("Zoe");
});

test("a collection shows its size, and is renamed and truncated", async ({ user, cluster, namespace }) => {
  await cluster.ask("PUT", entity(namespace, "drafts", "one"), { text: "x".repeat(200 * 1024) });
  await user.visit(`data/${namespace}/drafts`);
  await user.sees("Size: 200 KiB");

  await user.press("Rename");
  await user.fill("New name", "notes");
  await user.confirm("Rename");
  await expect(user.the("heading", `${namespace} / notes`)).toBeVisible();
  await user.press("Truncate");
  await user.fill("Type its name", "notes");
  await user.confirm("Truncate");

  await user.sees("Size: 0 B");
  expect(await cluster.query(namespace, "RETURN LENGTH(notes)")).toEqual([0]);
});

secured("a reader makes a link to a saved query that needs no login", async ({ user }) => {
  await enter(user, "rita", "query/shop");
  await user.press("Link to All");
  const url = user.the("textbox", "URL");
  expect((await fetch(await url.inputValue())).status).toBe(401);

  await user.press("Add a token");

  await expect(url).toHaveValue(/token=/);
  await user.page.screenshot({ path: "/tmp/schema-pics/link.png" });
  expect(await (await fetch(await url.inputValue())).text()).toContain("lamp");
});
