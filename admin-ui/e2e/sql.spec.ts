import { expect } from "@playwright/test";
import { test } from "./fixtures";

const ENDLESS = "SELECT sum(hash(range)) FROM range(1000000000000)";

test("SQL is completed and run, and stays SQL in the address, the history and a saved query", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const asAql: string[] = [];
  page.on("request", (request) => {
    if (request.postData()?.includes("SELECT") && !/\/query\/sql$|\/queries\/\w+$/.test(request.url()))
      asAql.push(request.url());
  });
  await cluster.query(namespace, 'INSERT {_key: "tea", price: 9007199254740993} INTO products');
  await user.visit(`query/${namespace}`);
  await user.expectText("The first documents of");
  await user.choose("Language", "SQL");
  await expect(page).toHaveURL(/#\/query\?language=sql$/);
  await expect(user.byRole("button", /^(Explain|Profile|Run detached|Build)$/)).toHaveCount(0);

  await user.editor("SQL query").click();
  for (const [typed, word] of [
    ["FROM prod", "products"],
    [" p SELE", "SELECT"],
    [" p.pri", "price"],
  ] as const) {
    await page.keyboard.type(typed, { delay: 20 });
    await expect(page.locator(".suggest-widget.visible .focused")).toContainText(word);
    await page.keyboard.press("Tab");
  }
  await expect(user.editor("SQL query").getByText("SELECT", { exact: true })).toHaveCSS("color", "rgb(31, 95, 191)");
  await page.keyboard.press("Control+Enter");
  await expect(user.cells("Rows")).toHaveText(["1", "9007199254740993"]);

  await user.run("SELECT _key,\n prize FROM products", "SQL");
  await user.expectText(/Line 2, column 2: .*prize/);
  await expect(page.locator(".squiggly-error")).toHaveCount(1);

  // In AQL, REPLACE would make it a write.
  await user.write("SQL query", `SELECT _key, replace(_key, 't', 's') AS word, price + $more AS "2" FROM products`);
  await user.fill("$more", "2");
  await user.press("Run");
  const row = ["1", "tea", "sea", "9007199254740995"];
  await expect(user.cells("Rows")).toHaveText(row);
  await expect(user.byRole("columnheader")).toHaveText(["Row", "_key", "word", "2"]);
  await user.press("Export");
  expect(await user.download("Download all rows")).toContain("tea,sea,9007199254740995");

  await user.press("Save");
  await user.fill("Title", "Prices");
  await user.confirm("Save");
  await user.press("Rename Prices");
  await user.fill("Title", "Dear");
  await user.confirm("Rename");
  const csv = await cluster.request("GET", `/namespaces/${namespace}/queries/prices/rows.csv?@more=4`);
  expect(csv).toContain("tea,sea,9007199254740997");

  await user.press("Close this tab");
  await user.choose("Language", "AQL");
  await expect(page).toHaveURL(/#\/query$/);
  await user.openSaved("Dear SQL");
  await expect(user.cells("Rows")).toHaveText(row);
  await user.press("Close this tab");
  await user.choose("Language", "AQL");
  await user.press("History", "tab");
  await user.press(/^FROM products p SELECT p.price SQL/);
  await expect(user.byRole("textbox", "SQL query")).toBeFocused();
  await page.reload();
  await expect(user.editor("SQL query")).toContainText("p.price");
  expect(asAql).toEqual([]);
});

test("SQL comes batch by batch, opens from the running queries, and is stopped", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const running = () => cluster.request("GET", "/query/running");
  await cluster.query(namespace, "INSERT {} INTO products");
  await user.visit(`query/${namespace}?language=sql`);
  await user.run("SELECT range AS n FROM range(2500)", "SQL");
  await user.expectText("First 1,000 rows");
  await user.press("Load 1,000 more");
  await user.expectText("First 2,000 rows");

  // Another tab's run releases the cursor, so the last rows need a rerun.
  await user.press("New tab");
  await user.run(ENDLESS, "SQL");
  await expect.poll(running).toContain(ENDLESS);
  await user.press("Stop");
  await user.expectText(/stopped/i);
  await user.press("Query 1", "tab");
  await user.press("Load up to 100,000");
  await user.expectText("The query was run again");
  await user.expectText(/^2,500 rows/);

  const query = `SELECT range AS ${namespace} FROM range(2)`;
  const first = await cluster.request("POST", "/query/sql", {
    namespace,
    query,
    batch_size: 1,
    options: { idle_ttl_s: 600 },
  });
  await user.press("New tab");
  await user.choose("Language", "AQL");
  await user.press("Metrics", "link");
  await user.rows("Queries").filter({ hasText: query }).getByRole("button", { name: "Open" }).click();
  await expect(user.editor("SQL query")).toContainText("range(2)");
  await expect(page).toHaveURL(/#\/query\?language=sql$/);
  await cluster.request("DELETE", `/query/cursor/${(JSON.parse(first) as { cursor: string }).cursor}`);
});
