/** Logins, roles and the Access page, against a node that enforces access. */

import { join } from "node:path";
import { expect } from "@playwright/test";
import { ROOT } from "./cluster";
import { entity } from "./fixtures";
import { enter, logIn, logOut, PASSWORD, test, tokenOf } from "./secured";
import { User } from "./user";

const MARKUP = '<img src=x onerror="alert(1)">';
const INITIAL_REFUSAL = "401 /access/caller";

/** Runs axe, and checks the layout on a phone. With CONSOLE_PICTURES=1 it saves screenshots in .cache/screenshots. */
async function inspect(user: User, name: string): Promise<void> {
  const { page } = user;
  expect(await user.axeViolations()).toEqual([]);
  for (const width of [390, 1440]) {
    await page.setViewportSize({ width, height: 900 });
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
    for (const scheme of process.env.CONSOLE_PICTURES ? (["dark", "light"] as const) : []) {
      await user.use(scheme);
      await page.screenshot({ path: join(ROOT, ".cache/screenshots", `access-${name}-${width}-${scheme}.png`) });
    }
  }
}

test("the first login, and an admin's day by keyboard", async ({ user, page, cluster, secured, context }) => {
  const { keyboard } = page;
  async function activate(name: string | RegExp) {
    await expect(user.byRole("button", name)).toBeEnabled();
    await user.reach(user.byRole("button", name));
    await keyboard.press("Enter");
  }
  async function type(...texts: string[]) {
    for (const text of texts) {
      await keyboard.insertText(text);
      await keyboard.press("Tab");
    }
  }
  const request = async (path: string) => JSON.parse(await cluster.request("GET", path)) as object;

  await user.visit("access");
  await expect(user.byRole("textbox", "User")).toBeFocused();
  await expect(user.byRole("button", "Use single sign-on")).toBeVisible();
  await inspect(user, "login");
  await logIn(user, "admin", "a wrong one");
  await user.expectText("Login failed");
  await logIn(user, "admin", secured.oneTimePassword);
  await user.expectText("This was a one-time password.");
  await type(PASSWORD, "another one");
  await user.expectText("The passwords differ.");
  await user.fill("New password again", PASSWORD);
  await keyboard.press("Enter");

  await activate("New user");
  await type("checkout");
  await keyboard.press("Space");
  await activate("Create");
  await activate("Grant a role to checkout");
  await keyboard.press("w");
  await keyboard.press("Tab");
  await keyboard.press("s");
  await activate("Grant");
  await expect(user.rows("Users").filter({ hasText: "checkout" })).toContainText("writer in shop");
  await inspect(user, "users");

  await user.press("Tokens", "tab");
  await activate("New token");
  await type(MARKUP, "checkout");
  await activate("Create");
  await expect(user.byRole("textbox", "Token")).toBeFocused();
  const token = await user.byRole("textbox", "Token").inputValue();
  const headers = { Authorization: `Bearer ${token}` };
  const status = async () => (await fetch(cluster.endpoint() + entity("shop", "items", "lamp"), { headers })).status;
  expect(await status()).toBe(200);
  await inspect(user, "secret");
  await activate("Done");
  await expect(user.rows("Tokens").last()).toContainText(MARKUP);
  expect(await page.content()).not.toContain(token);
  await activate(/^Revoke the token \w+ of checkout$/);
  await expect(user.byRole("dialog")).toContainText("This cannot be undone.");
  expect(await status()).toBe(200);
  await activate("Revoke");
  await user.expectText("The token is revoked.");
  expect(await status()).toBe(401);

  await user.press("Quotas", "tab");
  await activate("New quota");
  await type("shop", "10 GB", "1");
  await expect(user.byRole("button", "Set")).toBeDisabled();
  await user.fill("Stored bytes", "10 GiB");
  await keyboard.press("Enter");
  await expect(user.cells("Quotas")).toContainText(["shop", /B of 10 GiB/, "1 of 1 (full)"]);
  expect(await request("/access/quotas/shop")).toMatchObject({
    limits: { stored_bytes: 10 * 2 ** 30, collections: 1 },
  });
  await inspect(user, "quotas");
  await activate("Remove the quota of shop");
  await user.confirm("Remove");
  await user.expectText("No namespace has a quota.");

  await user.press("Audit", "tab");
  await expect(user.byRole("table", "Audit events")).toContainText("failed login");
  await inspect(user, "audit");
  await user.fill("User", "admin");
  await user.fill("Operation", "createUser");
  await keyboard.press("Enter");
  await expect(user.rows("Audit events")).toHaveText([/checkout/]);
  await user.fill("Before", "2020-01-01T00:00");
  await activate("Search");
  await user.expectText("No events match.");
  await user.press("Verify");
  await user.expectText("All hash chains are intact.");
  await keyboard.press("Escape");

  await user.press("Mode", "tab");
  await activate("Switch to observe");
  await user.expectText("Everybody who reaches a node can then read and drop everything.");
  await user.confirm("Observe");
  await expect(user.byRole("link", "No access control")).toBeVisible();
  expect(await status()).toBe(200);
  await expect(user.rows("Refusals").filter({ hasText: "getByKey" }).locator("td")).toContainText([
    "credentials",
    /^2$/,
  ]);
  await inspect(user, "mode");
  await activate("Switch to enforced");
  await user.expectText("The admins will be: admin, root.");
  await user.confirm("Enforce");
  expect(await status()).toBe(401);

  await user.press("Grants", "tab");
  await activate("Revoke writer in shop from checkout");
  await user.confirm("Revoke");
  expect(JSON.stringify(await request("/access/grants"))).not.toContain("checkout");
  await user.press("Users", "tab");
  await activate("Remove the user checkout");
  await user.confirm("Remove");
  expect(JSON.stringify(await request("/access/users"))).not.toContain("checkout");
  expect(await context.cookies()).toEqual([]);
});

const WRITER = [
  "Save",
  "Delete All",
  "New collection",
  "Import a file",
  "Import",
  "New document",
  "Delete",
  "Delete selected",
  "30",
];
const ADMIN = ["Rename", "Truncate", "Drop collection", "New index", "Set a schema", "New grant"];
const OPERATOR = ["Drain node-1", "Add shards", "Transfer leader of shard_001", "New quota"];
const ACTIONS = [...WRITER, ...ADMIN, ...OPERATOR, "New namespace", "New token"];

// Each row has a user and scope, then the expected pages, Access sections and actions.
const ROLES: [{ user: string; read_only?: boolean }, string, string, string[]][] = [
  [{ user: "rita" }, "Query Data Jobs Access", "Tokens Quotas", ["New token"]],
  [{ user: "wendy" }, "Query Data Jobs Access", "Tokens Quotas", [...WRITER, "New token"]],
  [
    { user: "boss" },
    "Query Data Metrics Jobs Access",
    "Roles Grants Tokens Quotas Audit",
    [...WRITER, ...ADMIN, "New token"],
  ],
  [{ user: "ops" }, "Topology Metrics Jobs Access", "Tokens Quotas", [...OPERATOR, "New token"]],
  [{ user: "ops", read_only: true }, "Topology Metrics Jobs Access", "Quotas", []],
];

for (const [holder, pages, sections, actions] of ROLES) {
  test(`a token of ${JSON.stringify(holder)} is offered what it may do, and is never refused`, async ({
    user,
    page,
    cluster,
    refusals,
  }) => {
    const offered = new Set<string>();
    async function look(route: string, loaded: string | RegExp) {
      await user.visit(route);
      await user.expectText(loaded);
      await expect(user.byRole("progressbar", "Loading")).toHaveCount(0);
      const names = await page
        .locator("main :is(a, button)")
        .evaluateAll((all) => all.map((one) => one.ariaLabel ?? one.textContent));
      for (const name of names) offered.add(name);
    }
    await page.goto(`${cluster.endpoint()}/console/`);
    await user.press("Use a token");
    await user.fill("Token", await tokenOf(cluster, holder));
    await page.keyboard.press("Enter");
    await expect(user.byRole("navigation").getByRole("link")).toHaveText(pages.split(" "));
    await expect(page).toHaveTitle(`${pages.split(" ")[0] ?? ""} · ThemisDB`);
    if (pages.includes("Data")) {
      await look("query", "The first documents of");
      await look("data/shop", "Created");
      await look("data/shop/items/documents/lamp", "12 B");
      await look("data/shop/items/indexes", "persistent");
      await look("data/shop/items/schema", "No schema");
      await look("data/payroll/salaries", "It needs the role reader in payroll.");
    } else await look("data/shop/items", "It needs the role reader.");
    await look("topology", pages.includes("Topology") ? "shard_001" : "It needs the role operator.");
    await look("metrics", pages.includes("Metrics") ? "No running queries." : "It needs the role operator or admin.");
    await look("jobs", "No job is running.");
    for (const section of sections.split(" ")) {
      await user.visit(`access/${section.toLowerCase()}`);
      await expect(user.byRole("tab", section)).toHaveAttribute("aria-selected", "true");
      await look(`access/${section.toLowerCase()}`, "Access");
    }
    await expect(user.byRole("tab")).toHaveText(sections.split(" "));
    expect(ACTIONS.filter((name) => offered.has(name))).toEqual(ACTIONS.filter((name) => actions.includes(name)));
    expect(refusals).toEqual([INITIAL_REFUSAL]);
  });
}

test("a session ends: its user finds the query again, and the next user does not", async ({
  user,
  page,
  cluster,
  context,
}) => {
  const stored = () =>
    page.evaluate(() => JSON.stringify([Object.entries(localStorage), Object.entries(sessionStorage)]));
  const endSessions = () => cluster.request("PUT", "/access/users/wendy/password", { password: PASSWORD });
  // Other tests share the cluster and stay logged in. Setting the password ends those sessions.
  await cluster.request("PUT", "/access/users/rita/password", { password: PASSWORD });
  await enter(user, "wendy", "query");
  await user.run('RETURN "private"');
  await expect(user.cells("Rows")).toContainText(["private"]);
  await user.write("AQL query", 'RETURN "private, and unfinished"');
  await endSessions();
  await expect(user.byRole("dialog", "Log in")).toContainText("Your session has ended.");
  await inspect(user, "expired");
  await page.keyboard.type(PASSWORD);
  await page.keyboard.press("Enter");
  await expect(user.cells("Rows")).toContainText(["private"]);
  await user.press("Run");
  await expect(user.cells("Rows")).toContainText(["private, and unfinished"]);

  await user.visit("data/shop/items/documents/lamp");
  await user.write("Document", '{"private": true}');
  await endSessions();
  await user.expectText("Your session has ended.");
  await logIn(user, "rita");
  await expect(user.byRole("button", "Account of rita")).toBeVisible();
  await expect(page).toHaveURL(/#\/query$/);
  await user.press("History", "tab");
  await user.expectText("No queries in the history.");
  await expect(user.editor("AQL query")).not.toContainText("private");
  await user.visit("data/shop/items/documents/lamp");
  await expect(user.editor("Document")).toContainText("price");

  const second = new User(await context.newPage(), cluster.endpoint());
  await second.visit("access");
  await expect(second.byRole("button", "Account of rita")).toBeVisible();
  await logOut(user);
  await expect(second.byRole("heading", "Log in to ThemisDB")).toBeVisible();
  await second.page.close();
  expect(await cluster.request("GET", "/access/tokens?user=rita")).not.toContain("session");

  await logIn(user, "wendy");
  await expect(user.editor("AQL query")).toContainText("unfinished");
  expect(await stored()).toContain("private");
  await user.press("Account of wendy");
  await user.press("Erase my tabs and history when I log out", "checkbox");
  await Promise.all([page.waitForEvent("load"), user.press("Log out")]);
  expect(await stored()).not.toContain("private");
});

test("a writer imports, exports, changes the password, and loses the grant", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  await cluster.request("POST", "/access/users", { name: "temp", password: PASSWORD });
  await cluster.request("PUT", `/access/users/temp/grants/writer?namespace=${namespace}`);
  await enter(user, "temp", `data/${namespace}`);
  await user.press("New collection");
  await user.fill("Name", "stock");
  await user.confirm("Create");
  await user.press("Import", "link");
  await user.upload("stock.csv", Buffer.from("name,amount\nlamp,3\n"));
  await user.press(/^Import/);
  await expect.poll(() => cluster.query(namespace, "FOR s IN stock RETURN s.amount")).toEqual([3]);

  await user.press("Account of temp");
  await inspect(user, "account");
  await user.press("Change password");
  await user.fill("Current password", PASSWORD);
  await user.fill("New password", "a better one");
  await user.fill("New password again", "a better one");
  await user.press("Change");
  await user.expectText("Your password is changed.");
  await cluster.request("POST", "/access/login", { user: "temp", password: "a better one" });

  await page.reload();
  await user.visit(`data/${namespace}/stock`);
  await user.press("Export");
  expect(await user.download("Download all rows")).toContain("lamp");
  await cluster.request("DELETE", `/access/users/temp/grants/writer?namespace=${namespace}`);
  await user.expectText("You have no access to this page.");
  await expect(user.byRole("navigation").getByRole("link")).toHaveText(["Access"]);
});

test("single sign-on returns to the link, and takes only the answer to its own request", async ({
  user,
  page,
  cluster,
}) => {
  await page.goto(`${cluster.endpoint()}/console/?code=old&state=old`);
  await user.expectText("This sign-on was not started in this window.");
  await user.visit("data/shop/items");
  await user.press("Use single sign-on");
  await expect(page).toHaveTitle("Sign in");
  await user.byRole("textbox").fill("ann");
  await user.press("Sign in");
  await expect(user.rows("Documents")).toContainText(["lamp"]);
  await expect(page).toHaveURL(`${cluster.endpoint()}/console/#/data/shop/items`);

  await logOut(user);
  await user.press("Use single sign-on");
  await expect(page, "the provider asks again after a logout").toHaveTitle("Sign in");
  await user.byRole("textbox").fill("<b>nobody");
  await user.press("Sign in");
  await expect(user.byRole("button", "Account of oidc:<b>nobody")).toBeVisible();
  await user.expectText("You have no role.");
});
