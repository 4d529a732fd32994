import { expect, type Route } from "@playwright/test";
import { LINK, test } from "./fixtures";
import { SCENES } from "./scenes";

const ENDLESS = "FOR a IN 1..100000 FOR b IN 1..100000 FILTER a + b < 0 RETURN a";

test("completion knows keywords, collections, sampled fields and functions", async ({ user, page }) => {
  await page.goto(LINK);
  await user.expectText("The first documents of");
  await user.editor("AQL query").click();
  for (const [typed, word] of [
    ["FOR p IN plan", "planes"],
    [" SORT p.manu", "manufacturer"],
    [" LIMIT 1 RETU", "RETURN"],
    [" LOWE", "LOWER"],
  ] as const) {
    await page.keyboard.type(typed, { delay: 20 });
    await expect(page.locator(".suggest-widget.visible .focused")).toContainText(word);
    await page.keyboard.press("Tab");
  }
  await page.keyboard.type("(p.manufacturer)");
  await page.keyboard.press("Control+Enter");
  await expect(user.cells("Rows")).toHaveText(["1", "agusta spa"]);
  await expect(user.editor("AQL query").getByText("RETURN", { exact: true })).toHaveCSS("color", "rgb(31, 95, 191)");
});

test("text typed before Monaco loads can be run, and carries over", async ({ user, page }) => {
  const held = new Promise<Route>((resolve) => void page.route("**/monaco-*.js", resolve));
  await page.goto(LINK, { waitUntil: "commit" });
  await user.byRole("textbox", "AQL query").fill("RETURN 1");
  await page.keyboard.press("Control+Enter");
  await expect(user.cells("Rows")).toHaveText(["1", "1"]);
  await (await held).continue();
  await expect(user.editor("AQL query")).toBeVisible();
  await page.keyboard.type("23");
  await page.keyboard.press("Control+Enter");
  await expect(user.cells("Rows")).toHaveText(["1", "123"]);
});

test("a query error is shown and marked at its position", async ({ user, page }) => {
  await page.goto(LINK);
  await user.run("FOR a IN airports\n FILTR a RETURN a");
  await user.expectText(/Line 2, column 2: .*did you mean FILTER/);
  await expect(page.locator(".squiggly-error")).toHaveCount(1);
});

test("large integers stay exact and text stays text, from the form to the table and the file", async ({
  user,
  page,
}) => {
  const markup = "=<img src=x onerror=alert(1)>";
  await page.goto(LINK);
  await user.write("AQL query", 'RETURN {big: @big, "<b>": @text, "__proto__": @constructor} // @not');
  await expect(user.byRole("group", "Bind parameters").getByRole("textbox")).toHaveCount(3);
  await user.fill("@big", "9007199254740993");
  await user.fill("@text", markup);
  await user.fill("@constructor", "[1]");
  await user.press("Run");
  await expect(user.cells("Rows")).toHaveText(["1", "9007199254740993", markup, "[1]"]);
  await expect(user.byRole("columnheader")).toHaveText(["Row", "big", "<b>", "__proto__"]);
  await user.press("JSON", "tab");
  await expect(user.editor("Rows as JSON")).toContainText("9007199254740993");
  await user.press("Export");
  expect(await user.download("Download all rows")).toContain(`9007199254740993,'${markup},[1]`);
});

test("100,000 rows come batch by batch, are sorted, and exported", async ({ user, page }) => {
  await page.goto(LINK);
  await user.run("FOR n IN 1..100000 RETURN {n, half: n / 2}");
  await user.expectText("First 1,000 rows");
  await user.press("Load 1,000 more");
  await user.expectText("First 2,000 rows");
  await user.press("Load up to 100,000");
  await user.expectText(/^100,000 rows/);
  await user.press("Last rows");
  await expect(user.cells("Rows", 99)).toHaveText(["100,000", "100000", "50000"]);
  await user.press("n");
  await user.press("n");
  await expect(user.cells("Rows", 99)).toHaveText(["1", "1", "0.5"]);
  await user.press("Export");
  await user.choose("Format", "JSON Lines");
  expect((await user.download("Download all rows")).trim().split("\n")).toHaveLength(100_000);
});

test("idle tabs release their cursors and still load more, but never write twice", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const open = async () => (await cluster.request("GET", "/query/running")).match(/idle_\w+/g)?.sort();
  await user.visit(`query/${namespace}`);
  const cursors = [];
  for (const rest of ['INSERT {n} INTO log RETURN "idle_write"', 'RETURN [n, "idle_a"]', 'RETURN [n, "idle_b"]']) {
    await user.press("New tab");
    const [answer] = await Promise.all([page.waitForResponse("**/query/aql"), user.run(`FOR n IN 1..2500 ${rest}`)]);
    cursors.push(((await answer.json()) as { cursor: string }).cursor);
    await user.expectText("First 1,000 rows");
  }
  await expect.poll(open).toEqual(["idle_b", "idle_write"]);
  await user.press("Query 2", "tab");
  await user.press("Load 1,000 more");
  await user.expectText("First 2,000 rows");
  await expect.poll(open).toEqual(["idle_a", "idle_write"]);

  await cluster.request("DELETE", `/query/cursor/${cursors[0] ?? ""}`);
  await user.press("Query 1", "tab");
  await user.press("Load 1,000 more");
  await user.expectText("The query writes, so it was not run again.");
  expect(await cluster.query(namespace, "RETURN LENGTH(log)")).toEqual([2500]);
});

test("a large graph is drawn in part, and is also a table", async ({ user, page }) => {
  await page.goto(LINK);
  await user.run('FOR n IN 1..900 RETURN {_from: "places/DEN", _to: CONCAT("places/", n)}');
  await user.press("Graph", "tab");
  await user.expectText("300 vertices, 299 links; 601 more in the result");
  await user.press("Draw more");
  await expect(user.byRole("listbox", "Graph of 600 vertices")).toBeVisible();
  await user.choose("Labels", "_key");
  await user.press("As a table", "checkbox");
  await expect(user.cells("Edges")).toHaveText(["DEN places", "1 (missing) places", "", "1"]);
});

test("a query is stopped from its tab, and from the list of all running ones", async ({ user, page, cluster }) => {
  const running = () => cluster.request("GET", "/query/running");
  await page.goto(LINK);
  await user.run(ENDLESS);
  await expect.poll(running).toContain(ENDLESS);
  await user.press("Stop");
  await user.expectText(/stopped/i);
  await expect.poll(running).not.toContain(ENDLESS);

  await user.press("Run");
  await user.press("Metrics", "link");
  await expect(
    user
      .rows("Queries")
      .filter({ hasText: ENDLESS })
      .getByRole("cell", { name: /^([2-9]|\d\d)(\.\d+)? s$/ }),
  ).toBeVisible();
  await user.press("As tables", "checkbox");
  // Each node samples by its own clock, so the newest row may lack this one.
  const latest = user.byRole("table", "Queries at once").locator("tbody tr:nth-child(-n+2) td:nth-child(2)");
  await expect(latest).toContainText([/^[1-9]/]);
  await user.rows("Queries").filter({ hasText: ENDLESS }).getByRole("button", { name: "End" }).click();
  await user.confirm("End");
  await user.expectText("The query was stopped.");
  await user.press(/^Slow queries/, "tab");
  await expect(user.rows("Queries").filter({ hasText: ENDLESS }).first()).toContainText("stopped");
  await user.press("Query", "link");
  await user.expectText(/stopped/i);
});

test("a detached query outlives the page, and shows its progress, its rows or its error", async ({
  user,
  page,
  namespace,
}) => {
  const newest = user.rows("Detached queries").first();
  const start = async (query: string) => {
    await user.write("AQL query", query);
    await user.press("Run detached");
    await expect(newest).toContainText(query);
  };
  await user.visit(`query/${namespace}`);
  await start("FOR n IN 1..150 INSERT {n} INTO log RETURN {n}");
  await expect(user.cells("Detached queries")).toContainText(["succeeded", /^150$/, /^150$/]);
  await user.press("Show rows");
  await user.press("Load more");
  await user.expectText("150 of 150 rows");
  await user.confirm("Close");

  await start('FOR d IN log RETURN FAIL(CONCAT("out of ", "stock"))');
  await expect(newest).toContainText(/failed.*out of stock/);

  await start(ENDLESS);
  await page.reload();
  await expect(newest).toContainText("running");
  await user.press("End");
  await user.confirm("End");
  await expect(newest).toContainText("stopped");
});

test("tabs outlive a reload, and a closed one is in the history", async ({ user, page }) => {
  await page.goto(LINK);
  await user.write("AQL query", "RETURN 'first'");
  await user.press("New tab");
  await user.write("AQL query", "RETURN 'second'");
  await page.reload();
  await expect(user.editor("AQL query")).toContainText("second");
  await user.press("Close this tab");
  await expect(user.editor("AQL query")).toContainText("first");
  await user.press("History", "tab");
  await user.press(/^RETURN 'second' Not run/);
  await expect(user.editor("AQL query")).toContainText("second");
  await expect(user.byRole("tablist", "Open queries").getByRole("tab")).toHaveCount(2);
});

test("a saved query that writes opens with its parameters, and runs only when told", async ({
  user,
  cluster,
  namespace,
}) => {
  await cluster.query(namespace, "INSERT {n: 0} INTO log");
  await user.visit(`query/${namespace}`);
  await user.write("AQL query", "INSERT {n: @n} INTO log");
  await user.fill("@n", '"7"');
  await user.press("Save");
  await user.fill("Title", "記録");
  await user.confirm("Save");
  await user.press("Close this tab");
  await user.openSaved("記録");
  await user.expectText("this query writes to log");
  await user.press("Run");
  await user.expectText("1 written");
  expect(await cluster.query(namespace, "FOR d IN log SORT d.n RETURN d.n")).toEqual([0, "7"]);
  await user.press("Delete 記録");
  await user.confirm("Delete");
  await user.expectText("No saved queries.");
});

test("the builder writes a query that runs", async ({ user }) => {
  await SCENES.builder(user);
  await user.confirm("Run in a new tab");
  await expect(user.cells("Rows")).toHaveText(["1", "UA", "5823"]);
});

test("after opening or closing a tab, typing goes into the editor", async ({ user, page }) => {
  const tabs = user.byRole("tablist", "Open queries").getByRole("tab");
  await page.goto(LINK);
  await user.write("AQL query", "RETURN 1");
  await user.press("New tab");
  await page.keyboard.type("RETURN 6 * 7");
  await page.keyboard.press("Control+Enter");
  await expect(user.cells("Rows")).toHaveText(["1", "42"]);
  await expect(tabs).toHaveCount(2);
  for (const left of ["RETURN 1", ""]) {
    await user.press("Close this tab");
    await expect(user.editor("AQL query").locator(".view-lines")).toHaveText(left);
    await expect(user.byRole("textbox", "AQL query")).toBeFocused();
  }
});

test("on a phone, a saved query scrolls to its result", async ({ user, page }) => {
  await page.setViewportSize({ width: 390, height: 500 });
  await SCENES.table(user);
  await user.openSaved("Routes from JFK");
  await user.expectText("67 vertices");
  await expect(user.byRole("tab", "Graph")).toBeInViewport();
  await expect(user.byRole("listbox", /^Graph of/)).toBeInViewport();
  await expect(user.byRole("region", "Results")).toBeFocused();
});
