/** The Access page of three nodes that enforce access, while others change it and while nodes die. */

import { expect } from "@playwright/test";
import { Cluster } from "./cluster";
import { entity, test as base } from "./fixtures";
import { enter, logIn, PASSWORD, tokenOf } from "./secured";

const GRANTS = { root: "admin?namespace=*", boss: "admin?namespace=shop", rita: "reader?namespace=shop" };

const test = base.extend<object, { three: Cluster }>({
  three: [
    async ({}, use) => {
      const cluster = await Cluster.planned();
      await cluster.do("up", "--port", String(cluster.port));
      try {
        for (const name of ["shop", "payroll"]) await cluster.request("PUT", entity(name, "items", "lamp"), {});
        for (const [name, grant] of Object.entries(GRANTS)) {
          await cluster.request("POST", "/access/users", { name, password: PASSWORD });
          await cluster.request("PUT", `/access/users/${name}/grants/${grant}`);
        }
        cluster.token = await tokenOf(cluster, { user: "root" });
        await cluster.request("PUT", "/access/mode", { mode: "enforced" });
        await use(cluster);
      } finally {
        await cluster.remove();
      }
    },
    { scope: "worker", timeout: 120_000 },
  ],
  cluster: ({ three }, use) => use(three),
});

test("the admin of a namespace finds what was refused in it", async ({ user, cluster }) => {
  const rita = new Cluster(cluster.data, cluster.port);
  rita.token = await tokenOf(cluster, { user: "rita" });
  await expect(rita.request("DELETE", "/namespaces/shop/collections/items")).rejects.toThrow("forbidden");
  await expect(rita.request("PUT", "/access/users/rita/grants/admin?namespace=shop")).rejects.toThrow("forbidden");
  await expect(rita.query("shop", "FOR i IN items REMOVE i IN items")).rejects.toThrow("forbidden");
  await enter(user, "boss", "access");
  await user.press("Audit", "tab");
  await user.choose("Namespace", "shop");
  await user.choose("Kind", "refused");
  await user.press("Search");
  await expect(user.rows("Audit events")).toHaveText(
    ["queryAql", "grantRole", "dropCollection"].map((operation) => new RegExp(`rita${operation}shop403127.0.0.1`)),
  );
  await user.choose("Kind", "");
  await user.fill("Collection", "items");
  await user.fill("Operation", "collection");
  await user.press("Search");
  await expect(user.rows("Audit events")).toHaveText([/dropCollection/, /createCollection/]);
});

test("users, grants and tokens follow what others change, and a useless token is refused", async ({
  user,
  cluster,
}) => {
  await enter(user, "root", "access");
  for (const [tab, change] of [
    ["Users", () => cluster.request("POST", "/access/users", { name: "nina" })],
    ["Grants", () => cluster.request("PUT", "/access/users/nina/grants/reader?namespace=shop")],
    ["Tokens", () => tokenOf(cluster, { user: "nina" })],
  ] as const) {
    await user.press(tab, "tab");
    await expect(user.byRole("table", tab)).toContainText("root");
    await change();
    await expect(user.byRole("table", tab)).toContainText("nina");
  }
  await user.press("New token");
  await user.byRole("combobox", "User").fill("nina");
  await user.byRole("combobox", "Only these namespaces").click();
  await user.press("payroll", "option");
  await user.byRole("heading", "New API token").click();
  await user.press("Create");
  await user.expectText("user 'nina' has no role in the namespace 'payroll'");
});

test("a node that is down was not checked, and a login without a quorum says so", async ({ user, cluster, page }) => {
  await enter(user, "root", "access");
  await user.press("Audit", "tab");
  await cluster.do("kill", "3");
  await user.press("Verify");
  await user.expectText("Not checked, for lack of an answer: node-3. The logs of the other nodes are intact.");
  await user.confirm("Close");

  await cluster.do("kill", "2");
  await user.expectText("No quorum. node-1 gets no answer from node-2, node-3.");
  await page.evaluate(() => sessionStorage.clear());
  await page.reload();
  await logIn(user, "boss");
  await user.expectText(/nobody can log in now.*no quorum/);
  await cluster.do("up");
  await logIn(user, "boss");
  await expect(user.byRole("button", "Account of boss")).toBeVisible();
});
