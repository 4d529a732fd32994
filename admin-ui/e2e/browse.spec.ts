import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";

const MARKUP = '"`<img src=x onerror=alert(1)> // & ?';

test("the filter and the order cover the whole collection, and outlive a reload", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  await cluster.query(
    namespace,
    'FOR n IN 1..300 INSERT {_key: CONCAT("k", n), n, third: n % 3, zip: "10115"} INTO items',
  );
  await cluster.request("PUT", entity(namespace, "items", "odd"), { n: "text", [MARKUP]: MARKUP });
  const add = async (field: string, operator: string, value: string) => {
    await user.byRole("combobox", "Filter by field").fill(field);
    await user.choose("Operator", operator);
    await user.fill("Value", value);
    await page.keyboard.press("Enter");
  };
  const keys = user.rows("Documents").getByRole("link");
  await user.visit(`data/${namespace}/items`);
  await user.byRole("combobox", "Filter by field").click();
  await user.press("third", "option");
  await add("n", ">", "180");
  await user.expectText("120 documents match");
  await add("zip", "==", "10115");
  await user.press("third");
  await expect(user.byRole("columnheader", "third")).toHaveAttribute("aria-sort", "ascending");
  await user.press("third");
  await page.reload();
  await expect(user.byRole("columnheader", "third")).toHaveAttribute("aria-sort", "descending");
  const expected = Array.from({ length: 120 }, (_, at) => 181 + at).sort((a, b) => (b % 3) - (a % 3) || a - b);
  for (const start of [0, 50, 100]) {
    if (start > 0) await user.press("Next page");
    await expect(keys).toHaveText(expected.slice(start, start + 50).map((n) => `k${n}`));
  }
  await keys.last().click();
  await expect(user.editor("Document")).toContainText("300");
  await user.expectText("Page 3");
  await user.press("Export matches");
  expect((await user.download("Download all rows")).trim().split("\n")).toHaveLength(121);

  await user.press("Remove the filter n is more than 180");
  await user.press('Remove the filter zip is "10115"');
  await add(MARKUP, "==", MARKUP);
  await expect(user.cells("Documents")).toHaveText(["odd", "", "text", MARKUP]);
  await user.visit(`data/${namespace}/items/documents?where=n>1`);
  await user.expectText("The filter n>1 is not valid.");
  await expect(keys).toHaveCount(0);
});

test("filters look at the elements of arrays, and not at their text", async ({ user, page, cluster, namespace }) => {
  const documents = {
    a: { sizes: [10, 12], tags: ["red", "blue"], zips: ["10115"], "x.y": 1 },
    b: { sizes: [1], tags: "red", x: { y: 1 } },
    c: { sizes: 11, tags: ["dark red"] },
  };
  for (const [key, document] of Object.entries(documents))
    await cluster.request("PUT", entity(namespace, "items", key), document);
  const keys = user.rows("Documents").getByRole("link");
  await user.visit(`data/${namespace}/items`);
  await user.byRole("combobox", "Filter by field").click();
  await user.press("zips", "option");
  for (const [field, operator, value, expected] of [
    ["sizes", "CONTAINS", "1", ["b"]],
    ["tags", "==", "red", ["a", "b"]],
    ["tags", "!=", "red", ["c"]],
    ["sizes", "IN", "11, 12", ["a", "c"]],
    ["zips", "==", "10115", ["a"]],
    ["zips", "CONTAINS", "10115", ["a"]],
    ["sizes", "MATCHES", '{"$size": 1}', ["b"]],
  ] as const) {
    await user.byRole("combobox", "Filter by field").fill(field);
    await user.choose("Operator", operator);
    await user.fill("Value", value);
    await page.keyboard.press("Enter");
    await expect(keys).toHaveText([...expected]);
    await user.expectText(new RegExp(`^${expected.length} documents? match`));
    await user.press(/^Remove the filter/);
  }
  await user.visit(`data/${namespace}/items/documents?where=[["tags"],"MATCHES",{"$like":1}]`);
  await user.expectText(/unknown comparison operator/i);
  await user.visit(`data/${namespace}/items/documents?where=[["x.y"],"==",1]`);
  await expect(keys).toHaveText(["a"]);
  await user.press("Open as a query");
  await expect(user.rows("Rows")).toHaveText([/10115/]);
});

test("by keyboard, a value is edited in the list: types stay, and no other change is lost", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const { keyboard } = page;
  const path = entity(namespace, "items", "a");
  const edit = async (name: string, text: string) => {
    await keyboard.press("Enter");
    await expect(user.byRole("textbox", name)).toBeFocused();
    await keyboard.type(text);
  };
  await cluster.request("PUT", path, '{"zip":"007","big":9007199254740993,"z":1.0,"2":18446744073709551615}');
  await user.visit(`data/${namespace}/items`);
  await user.reach(user.byRole("link", "a"));
  await user.reach(user.byRole("button", "007"), "ArrowRight");
  await edit("zip", "42");
  expect(await user.axeViolations()).toEqual([]);
  await keyboard.press("Enter");
  await expect(user.byRole("button", "42")).toBeFocused();

  await keyboard.press("ArrowRight");
  await edit("big", "many");
  await keyboard.press("Enter");
  await user.expectText('"many" is not a number');
  await user.byRole("textbox", "big").fill("9007199254740995");
  await keyboard.press("Enter");
  await expect(user.byRole("button", "9007199254740995")).toBeFocused();
  expect(await cluster.request("GET", path)).toBe(
    '{"zip":"42","big":9007199254740995,"z":1.0,"2":18446744073709551615}',
  );

  await edit("big", "1");
  await cluster.request("PUT", path, { big: 2, theirs: true });
  await keyboard.press("Enter");
  await user.expectText("This document was changed by another client");
  expect(await cluster.request("GET", path)).toBe('{"big":2,"theirs":true}');
  await user.press("Keep mine for /big", "radio");
  await user.press("Save merged");
  await expect(user.cells("Documents")).toHaveText(["a", "1", "true"]);
});

test("selected documents are copied, exported, and deleted only as they were seen", async ({
  user,
  page,
  context,
  cluster,
  namespace,
}) => {
  const left = () => cluster.query(namespace, "FOR d IN items SORT d._key RETURN d._key");
  await cluster.query(namespace, 'FOR k IN ["a", "b", "c", "d"] INSERT {_key: k, n: 9007199254740993} INTO items');
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await user.visit(`data/${namespace}/items/documents?sort=_key`);
  await user.reach(user.byRole("link", "a"));
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("Space");
  await user.byRole("checkbox", "Select c").click({ modifiers: ["Shift"] });
  await user.expectText("3 selected");
  const file = await user.download("Export selected");
  expect(file.replace(/\s/g, "")).toBe(
    `[${["a", "b", "c"].map((key) => `{"_key":"${key}","n":9007199254740993}`).join()}]`,
  );
  await user.press("Copy");
  await user.expectText("3 documents are copied.");
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(file);

  await user.press("Delete selected");
  await cluster.request("PUT", entity(namespace, "items", "c"), { n: "changed" });
  await user.press("Delete");
  await user.expectText("Nothing was deleted");
  expect(await left()).toEqual(["a", "b", "c", "d"]);
  await user.confirm("Cancel");
  await user.expectText(/^changed$/);
  await user.press("Delete selected");
  await user.confirm("Delete");
  await expect(user.rows("Documents")).toHaveCount(1);
  expect(await left()).toEqual(["d"]);
});

test("by keyboard, a hub is expanded step by step, and edges show names", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const { keyboard } = page;
  await cluster.request("POST", `/namespaces/${namespace}/collections`, { name: "knows", model: "graph" });
  await cluster.request("PUT", entity(namespace, "people", "ann"), { name: "Ann" });
  const [hub] = await cluster.query(
    namespace,
    `INSERT {name: ${JSON.stringify(MARKUP)}, age: 77} INTO people RETURN NEW._id`,
  );
  await cluster.query(
    namespace,
    `FOR n IN 0..40 LET to = n ? CONCAT("people/p", n) : "people/ann"
      INSERT {_key: CONCAT("e", n), _from: "${String(hub)}", _to: to, since: 1990 + n} INTO knows`,
  );
  await user.visit(`query/${namespace}`);
  await user.run('RETURN DOCUMENT("knows/e0")');
  await expect(user.rows("Rows").getByRole("link")).toHaveText([MARKUP, "ann"]);
  await user.press("Graph", "tab");
  const [graph, details] = [user.byRole("listbox", /^Graph of/), user.byRole("region", "Selected vertex")];
  await expect(graph.locator(".link-labels")).toHaveText("knows");
  await user.choose("Edge labels", "since");
  await expect(graph.locator(".link-labels")).toHaveText("1990");

  await user.reach(graph);
  await keyboard.press("ArrowRight");
  await expect(details).toContainText(`name${MARKUP}age77`);
  await keyboard.press("Enter");
  await user.expectText("Added 25 neighbors. 15 more are left out.");
  await keyboard.press("Enter");
  await user.expectText("42 vertices, 41 links");
  await expect(details.getByRole("status")).toHaveText("Added 15 neighbors.");
  await keyboard.press("PageDown");
  await expect(graph.getByRole("option", { selected: true })).toHaveAccessibleName("Ann, people");
  await user.press("Undo expansion");
  await user.expectText("27 vertices, 26 links");
  await user.press("As a table", "checkbox");
  await user.rows("Edges").first().getByRole("button").first().click();
  await expect(details).toContainText("age77");
  await expect(details).not.toContainText("Added");

  await user.visit(`data/${namespace}/knows/documents?sort=since`);
  await expect(user.cells("Documents", 1)).toHaveText(["e1", `${MARKUP} people`, "p1 people (missing)", "1991"]);
  await user.visit(`data/${namespace}/knows/documents?where=[["_to"],"==","people/ann"]`);
  await expect(user.rows("Documents")).toHaveText([/1990/]);
  await user.press("ann", "link");
  await expect(user.editor("Document")).toContainText("Ann");
});

test("points are charted by tag, in their collection and as rows of a query", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const time = Array.from({ length: 120 }, (_, minute) => Date.UTC(2026, 0, 1, 0, minute));
  const series = ["a", MARKUP].map((host, at) => ({
    tags: { dc: "fra", host },
    time,
    values: { usage: time.map((_, minute) => 1000 * at + minute) },
  }));
  await cluster.request("POST", "/timeseries/append", { namespace, collection: "cpu", series });
  await user.visit(`data/${namespace}/cpu`);
  await expect(page.locator(".recharts-legend-item-text")).toHaveText([`host=${MARKUP}`, "host=a"]);
  await user.fill("From", "2026-01-01T01:30");
  await page.keyboard.press("Enter");
  await page.reload();
  await user.press("As a table", "checkbox");
  await expect(user.rows("avg of usage per 5 seconds")).toHaveCount(30);
  await expect(user.cells("avg of usage per 5 seconds")).toHaveText([/01:30:00/, "1090", "90"]);
  await user.choose("Split by", "(nothing)");
  await expect(user.cells("avg of usage per 5 seconds")).toHaveText([/01:30:00/, "590"]);
  await user.choose("Time range", "Last hour");
  await user.expectText("No values in this range.");

  await user.visit(`query/${namespace}`);
  await user.run("FOR p IN POINTS(cpu) RETURN p");
  await user.press("Chart", "tab");
  await expect(user.byRole("application", "usage by time")).toContainText("01:");
  await expect(page.locator(".recharts-line-curve")).toHaveCount(2);
});

test("an outage interrupts only its own series, and charts zoom by drag and by keyboard", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  const minutes = Array.from({ length: 1440 }, (_, minute) => minute);
  const hosts = { down: minutes.filter((at) => at < 360 || at >= 960), hourly: minutes.filter((at) => at % 60 === 7) };
  const series = Object.entries(hosts).map(([host, own]) => ({
    tags: { host },
    time: own.map((minute) => Date.UTC(2026, 0, 1, 0, minute)),
    values: { usage: own.map((minute) => host.length + Math.sin(minute / 90)) },
  }));
  await cluster.request("POST", "/timeseries/append", { namespace, collection: "cpu", series });
  const segments = () =>
    page
      .locator(".recharts-line-curve")
      .evaluateAll((lines) => lines.map((line) => line.getAttribute("d")?.match(/M/g)?.length).sort());
  const drag = async (start: number, end: number) => {
    const plot = await page.locator(".recharts-cartesian-grid").evaluate((grid) => grid.getBoundingClientRect());
    await page.mouse.move(plot.x + plot.width * start, plot.y + 50);
    await page.mouse.down();
    await page.mouse.move(plot.x + plot.width * end, plot.y + 50);
    await page.mouse.up();
  };
  const [from, to] = [page.getByLabel("From", { exact: true }), page.getByLabel("To", { exact: true })];
  await user.visit(`data/${namespace}/cpu`);
  await expect.poll(segments).toEqual([1, 2]);
  await drag(5.5 / 24, 1.5 / 24);
  await expect(from).toHaveValue(/T01:[23]/);
  await expect(to).toHaveValue(/T05:[23]/);
  await expect(user.byRole("combobox", "Time range")).toHaveValue("custom");
  await user.expectText("avg of usage per minute");
  await expect.poll(segments).toEqual([1, 1]);
  for (const [button, start] of [
    ["Reset zoom", "00"],
    ["Zoom in", "06"],
    ["Pan right", "12"],
    ["Zoom out", "00"],
  ] as const) {
    await user.byRole("button", button).press("Enter");
    await expect(from).toHaveValue(`2026-01-01T${start}:00`);
  }

  await user.visit(`query/${namespace}`);
  await user.run("FOR p IN POINTS(cpu) RETURN p");
  await user.press("Chart", "tab");
  await expect.poll(segments).toEqual([1, 2]);
  const chart = user.byRole("application", "usage by time");
  await drag(0.1, 0.8);
  await expect(chart).not.toContainText("00:00");
  await expect.poll(segments).toEqual([1, 2]);
  await chart.dblclick();
  await expect(chart).toContainText("00:00");
});

test("an embedding is folded in lists and editors, and saved whole", async ({ user, page, cluster, namespace }) => {
  const embedding = Array.from({ length: 100 }, (_, at) => 0.123456 + at);
  const path = entity(namespace, "notes", "one");
  await cluster.request("PUT", path, { embedding, text: "last" });
  await user.visit(`data/${namespace}/notes/documents/one`);
  await expect(user.cells("Documents")).toHaveText(["one", "last", "vector(100) Find similar"]);
  await expect(user.editor("Document")).toContainText("last");
  await expect(user.editor("Document")).not.toContainText("0.123456");
  await user.editor("Document").click();
  await page.keyboard.press("Control+Home");
  await page.keyboard.press("End");
  await page.keyboard.type('"a":1,');
  await user.press("Save");
  await user.expectText("The document is saved.");
  expect(JSON.parse(await cluster.request("GET", path))).toEqual({ a: 1, embedding, text: "last" });
  await user.press("Open in query editor");
  await user.rows("Rows").getByRole("button", { name: "Find similar" }).click();
  await user.expectText("No other document has such an embedding.");
});

test("a schema is started from the sampled fields", async ({ user, cluster, namespace }) => {
  await cluster.request("PUT", entity(namespace, "items", "a"), { n: 1, "a.b": true, home: { zip: "1" }, tags: ["x"] });
  await cluster.request("PUT", entity(namespace, "items", "b"), { n: null, home: { zip: "2", floor: 3 } });
  await user.visit(`data/${namespace}/items/schema`);
  await user.press("Start from the sampled fields");
  await user.confirm("Set");
  await user.expectText("All documents conform.");
  const { schema } = JSON.parse(await cluster.request("GET", `/namespaces/${namespace}/collections/items/schema`)) as {
    schema: { required: string[] };
  };
  expect({ ...schema, required: schema.required.toSorted() }).toEqual({
    type: "object",
    required: ["home", "n"],
    properties: {
      n: { type: ["number", "null"] },
      "a.b": { type: "boolean" },
      home: { type: "object", required: ["zip"], properties: { zip: { type: "string" }, floor: { type: "number" } } },
      tags: { type: "array", items: { type: "string" } },
    },
  });
});
