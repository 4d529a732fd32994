/** One gesture writes once, and the console says what was written, whatever happens to the page or the node. */

import { expect, type Page, type Route } from "@playwright/test";
import { Cluster } from "./cluster";
import { entity, test } from "./fixtures";
import { User } from "./user";

const DEBIT = "FOR a IN acct UPDATE a WITH {balance: a.balance - 10} IN acct";
const SLOW_INSERT =
  "LET n = COUNT(FOR a IN 1..100000 FOR b IN 1..100000 FILTER a + b < 0 RETURN 1) INSERT {n} INTO acct";
const BALANCES = "FOR a IN acct RETURN a.balance";

/** A double click as a person makes it: the first click has had its effect when the second comes. */
async function doubleClick(user: User, name: string, between: () => Promise<unknown>): Promise<void> {
  await user.byRole("button", name).last().hover();
  for (const clickCount of [1, 2]) {
    await user.page.mouse.down({ clickCount });
    await user.page.mouse.up({ clickCount });
    if (clickCount === 1) await between();
  }
}

async function history(user: User) {
  await user.press("History", "tab");
  return user.byRole("region", "Library").getByRole("listitem");
}

/** Lets the node run the next query, and withholds its response. */
function swallowResponse(page: Page): Promise<Route> {
  return new Promise((resolve) => {
    void page.route("**/query/aql", (route) => route.fetch().then(() => resolve(route)), { times: 1 });
  });
}

test.beforeEach(async ({ cluster, namespace }) => {
  await cluster.query(namespace, "INSERT {_key: 'ann', balance: 100} INTO acct");
});

test("a double click or a held key sends one request", async ({ user, page, cluster, namespace }) => {
  await user.visit(`query/${namespace}`);
  await user.write("AQL query", DEBIT);
  await doubleClick(user, "Run", () => user.expectText("1 written"));
  await expect(await history(user)).toHaveCount(1);
  await user.byRole("button", "Run").focus();
  await page.keyboard.down("Enter");
  await expect(await history(user)).toContainText(["1 document written", "1 document written"]);
  await user.byRole("button", "Run").focus();
  await page.keyboard.down("Enter");
  await page.keyboard.up("Enter");

  await user.visit(`data/${namespace}/acct`);
  await user.press("New document");
  await expect(user.editor("New document")).toBeVisible();
  await user.byRole("button", "Create").evaluate((button: HTMLElement) => {
    button.click();
    button.click();
  });
  await user.expectText("is created");
  expect(await cluster.query(namespace, "FOR a IN acct SORT a.balance RETURN a.balance")).toEqual([null, 80]);
});

test("every write keeps its own entry and its count, through a reload", async ({ user, page, namespace }) => {
  await user.visit(`query/${namespace}`);
  await user.run("FOR n IN 1..8000 INSERT {n} INTO log");
  await user.expectText("8,000 written");
  await user.run("INSERT {_key: 'bob'} INTO acct");
  await user.expectText("1 written");
  await user.press("Run");
  await expect(user.byRole("alert").first()).toContainText("bob");
  await expect(page.getByText("1 written")).toBeHidden();
  await user.visit(`data/${namespace}/log`);
  await user.press("Truncate");
  await user.fill("Type its name", "log");
  await user.confirm("Truncate");
  await user.visit("query");
  await page.reload();
  await expect(await history(user)).toContainText([
    /Truncate log.*log is empty/,
    /bob.*bob/,
    "1 document written",
    "8,000 documents written",
  ]);
});

test("leaving during a write asks first, and the outcome follows", async ({ user, page, cluster, namespace }) => {
  const questions: string[] = [];
  page.on("dialog", (dialog) => {
    questions.push(dialog.type());
    void dialog.accept();
  });
  await user.visit(`query/${namespace}`);
  const committed = swallowResponse(page);
  await user.run(DEBIT);
  await committed;
  await page.reload();
  await user.expectText(/UPDATE.*: 1 document written/);

  const start = async () => {
    await user.run(SLOW_INSERT);
    await expect.poll(() => cluster.request("GET", "/query/running")).toContain("INSERT {n}");
  };
  await start();
  await page.reload();
  await user.expectText("Interrupted. Nothing was written.");
  await start();
  await user.press("Stop");
  await user.expectText("Stopped. Nothing was written.");
  await start();
  await user.press("Close this tab");
  await expect((await history(user)).first()).toContainText("Its tab was closed. Nothing was written.");
  expect(questions).toEqual(["beforeunload", "beforeunload", "confirm"]);
  expect(await cluster.query(namespace, BALANCES)).toEqual([90]);
});

test("a lost response is fetched again, and another window leaves a running write alone", async ({
  user,
  page,
  context,
  cluster,
  namespace,
}) => {
  await user.visit(`query/${namespace}`);
  const held = new Promise<Route>((resolve) => void page.route("**/query/aql", resolve, { times: 1 }));
  await user.run(`${DEBIT} RETURN NEW.balance`);
  const route = await held;
  const other = new User(await context.newPage(), cluster.endpoint());
  await other.visit("query");
  await expect(await history(other)).toContainText(["Running…"]);
  await expect.poll(() => other.page.evaluate(async () => (await navigator.locks.query()).pending?.length)).toBe(2);

  await route.fetch();
  await route.abort();
  await expect(user.cells("Rows")).toHaveText(["1", "90"]);
  await expect(await history(other)).toContainText(["1 document written"]);
  expect(await cluster.query(namespace, BALANCES)).toEqual([90]);
});

test("a delete counts its cascades before and after, and goes on after a conflict", async ({
  user,
  cluster,
  namespace,
}) => {
  await cluster.query(namespace, "FOR n IN 1..2 INSERT {owner: 'ann'} INTO cards");
  const schema = `/namespaces/${namespace}/collections/cards/schema`;
  await cluster.request("PUT", schema, {
    schema: {},
    foreign_keys: [{ fields: ["owner"], references: "acct", on_delete: "cascade" }],
  });
  await expect.poll(() => cluster.request("GET", schema)).toContain('"state":"valid"');
  await user.visit(`data/${namespace}/acct/documents/ann`);
  await user.press("Delete");
  await user.expectText("2 documents of cards will be deleted too.");
  await cluster.query(namespace, "INSERT {owner: 'ann'} INTO cards");
  await user.byRole("dialog").getByRole("button", { name: "Delete" }).click();
  await user.expectText("it would now reach other documents");
  await user.expectText("3 documents of cards will be deleted too.");
  await cluster.query(namespace, DEBIT);
  await user.byRole("dialog").getByRole("button", { name: "Delete" }).click();
  await user.expectText("Nothing was deleted: another client has changed or deleted ann.");
  await user.confirm("Delete anyway");
  await user.expectText("1 document is deleted. Foreign keys deleted or changed 3 more.");
  expect(await cluster.query(namespace, "RETURN LENGTH(acct) + LENGTH(cards)")).toEqual([0]);
});

test("results and plans of an earlier query are marked", async ({ user, page, namespace }) => {
  const mark = page.getByText("of an earlier query");
  await user.visit(`query/${namespace}`);
  await user.write("AQL query", "FOR a IN acct FILTER a.balanse != @x RETURN a");
  await user.fill("@x", "1");
  await user.press("Run");
  await user.expectText("No sampled document of acct has balanse. Did you mean balance?");
  await expect(mark).toBeHidden();
  await user.fill("@x", "2");
  await expect(mark).toBeVisible();
  await user.press("Export");
  await user.expectText("@x = 1");
  await user.confirm("Cancel");

  await user.press("Explain");
  await user.expectText("full scan");
  await user.write("AQL query", "RETURN FAIL('no')");
  await expect(mark).toBeVisible();
  await user.press("Profile");
  await expect(page.getByText("full scan")).toBeHidden();
});

test("an export that fails or is canceled says so, and leaves no file", async ({ user, page, cluster, namespace }) => {
  async function exportOf(query: string) {
    await user.run(query);
    await user.expectText("First 1,000 rows");
    await user.press("Export");
    await user.choose("Format", "JSON Lines");
    return (await Promise.all([page.waitForEvent("download"), user.press("Download all rows")]))[0];
  }
  await user.visit(`query/${namespace}`);
  const failing = await exportOf("FOR n IN 1..60000 RETURN n < 50000 ? {n} : FAIL('out of stock')");
  await user.expectText(/The export failed, and no file was saved: .*out of stock/);
  expect(await failing.failure()).not.toBeNull();
  await user.confirm("Cancel");

  await user.press("New tab");
  const endless = await exportOf("FOR endless IN 1..1000000000 RETURN {endless}");
  await user.expectText(/iB sent/);
  await user.confirm("Cancel");
  expect(await endless.failure()).not.toBeNull();
  await user.press("Close this tab");
  await expect.poll(() => cluster.request("GET", "/query/running")).not.toContain("endless");
});

test("a saved query is replaced only on request, and can be renamed", async ({ user, cluster, namespace }) => {
  const saved = `/namespaces/${namespace}/queries`;
  await user.visit(`query/${namespace}`);
  await user.write("AQL query", "RETURN 'mine'");
  await user.press("Save");
  await expect(user.byRole("dialog").getByRole("button", { name: "Save" })).toBeEnabled();
  // The other save comes after the last refresh of the list.
  await user.page.route(
    `**${saved}/*`,
    (route) =>
      cluster
        .request("PUT", `${saved}/query_1`, { title: "Query 1", query: "RETURN 'theirs'" })
        .then(() => route.continue()),
    { times: 1 },
  );
  await user.byRole("dialog").getByRole("button", { name: "Save" }).click();
  await user.expectText("RETURN 'theirs'");
  await user.expectText("ends the links to it that have a token");
  await expect(user.byRole("button", "Replace")).toBeDisabled();
  await user.press("Replace it with mine", "checkbox");
  await user.confirm("Replace");

  await user.press("Rename Query 1");
  await user.fill("Title", "Mine");
  await user.confirm("Rename");
  await user.write("AQL query", "RETURN 'again'");
  await user.press("Save");
  await user.confirm("Replace");
  expect(JSON.parse(await cluster.request("GET", saved))).toMatchObject({
    items: [{ name: "query_1", title: "Mine", query: "RETURN 'again'" }],
  });

  await cluster.request("PUT", `${saved}/query_1`, { title: "Mine", query: "RETURN 'edited'" });
  await cluster.request("PUT", `${saved}/new`, { title: "Newer", query: "RETURN 1" });
  await expect(user.byRole("button", "Rename Newer")).toBeVisible();
  await user.press("Save");
  await user.expectText("This query was changed since you opened it");
  await expect(user.byRole("button", "Replace")).toBeDisabled();
});

test("a schema that has changed meanwhile is replaced only on request", async ({ user, cluster, namespace }) => {
  const schema = `/namespaces/${namespace}/collections/acct/schema`;
  await user.visit(`data/${namespace}/acct/schema`);
  await user.press("Set a schema");
  await cluster.request("PUT", schema, { schema: { required: ["balance"] } });
  await user.press("Set");
  await user.expectText("the schema has changed since you opened it");
  expect(await cluster.request("GET", schema)).toContain("balance");
  await user.confirm("Set anyway");
  expect(await cluster.request("GET", schema)).not.toContain("balance");
});

test("an import belongs to the page that began it, and its format resets alone", async ({
  user,
  cluster,
  namespace,
}) => {
  await cluster.request("PUT", entity(namespace, "other", "a"), {});
  await user.visit(`data/${namespace}/+import/acct`);
  await user.upload("people.csv", Buffer.from('id;balance\nbob;"1,234"\n'));
  await user.press("1.234, with a decimal comma");
  await user.choose("If the key is taken", "merge");
  await user.visit(`data/${namespace}/+import/other`);
  await expect(user.byRole("button", "Choose a file")).toBeVisible();

  await user.visit(`data/${namespace}/+import/acct`);
  await user.press("Reset the format");
  await expect(user.byRole("combobox", "If the key is taken")).toHaveValue("merge");
  await user.press("1234, with a decimal point");
  await user.press("Import");
  await user.expectText("Done: 1 row written.");
  await user.visit("query");
  await expect(await history(user)).toContainText([/Import people.csv into acct.*1 row written/]);
});

test("writes keep their outcomes while nodes are killed", async ({ page, origins }) => {
  const cluster = await Cluster.planned();
  origins.push(cluster.endpoint());
  try {
    await cluster.do("up", "--nodes", "3", "--shards", "3", "--port", String(cluster.port));
    await cluster.query("bank", "FOR n IN 1..20 INSERT {balance: 100} INTO acct");
    const user = new User(page, cluster.endpoint());
    await user.visit("query/bank");
    await user.write("AQL query", DEBIT);
    await cluster.do("kill", "2");
    await user.press("Run");
    const first = (await history(user)).first();
    await expect(first).toContainText(/written/);
    const debits = (await first.innerText()).includes("20 documents written") ? 1 : 0;
    await cluster.do("start", "2");

    await user.visit("data/bank/+import");
    await user.upload("log.csv", Buffer.from(`n\n${Array.from({ length: 30_000 }, (_, n) => n).join("\n")}`));
    await user.press("Import");
    await cluster.do("kill", "3");
    await user.expectText("Done: 30,000 rows written.");
    expect(await cluster.query("bank", "RETURN LENGTH(log)")).toEqual([30_000]);
    await cluster.do("start", "3");
    await user.visit("query");
    await history(user);

    await user.write("AQL query", "FOR a IN acct SORT a._key LIMIT 2 RETURN {price: 19.90}");
    await user.press("Run detached");
    await user.press("Export rows");
    expect(await user.download("Download all rows")).toContain("price\r\n19.90\r\n19.90");
    await user.write("AQL query", SLOW_INSERT);
    await user.press("Run detached");
    await expect(user.rows("Detached queries").first()).toContainText("running");

    const committed = swallowResponse(page);
    await user.run(DEBIT);
    const route = await committed;
    await cluster.do("kill", "1");
    await route.abort();
    await user.expectText("It may have written");
    await expect(first).toContainText("Outcome unknown");
    await cluster.do("start", "1");
    await expect(first).toContainText("20 documents written");
    await page.reload();
    await expect(user.rows("Detached queries")).toContainText(["lost", "succeeded"]);
    await expect((await history(user)).nth(1)).toContainText("lost");
    expect(new Set(await cluster.query("bank", BALANCES))).toEqual(new Set([90 - 10 * debits]));
  } finally {
    await page.close();
    await cluster.remove();
  }
});
