/** What is shown and sent is the stored or the typed value, in a browser far from UTC. */

import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";
import type { User } from "./user";

test.use({ timezoneId: "America/New_York", locale: "en-US" });

async function filter(user: User, field: string, operator: string, value: string): Promise<void> {
  await user.byRole("combobox", "Filter by field").fill(field);
  await user.page.keyboard.press("Escape");
  await user.choose("Operator", operator);
  await user.fill("Value", value);
  await user.press("Add filter");
}

const ticks = (user: User, axis: "x" | "y") => user.page.locator(`.recharts-${axis}Axis-tick-labels text`);

test("numbers keep their digits in lists, filters and the schema", async ({ user, cluster, namespace }) => {
  await cluster.request("PUT", entity(namespace, "items", "a"), '{"price":12345678901234567.89,"2014":1,"2013":2}');
  await cluster.request("PUT", entity(namespace, "items", "b"), '{"price":19.90}');
  await cluster.request("PUT", entity(namespace, "items", "c"), '{"price":12345678901234567.88}');
  await user.visit(`data/${namespace}/items`);
  await expect(user.byRole("table", "Documents")).toContainText("19.90");
  await filter(user, "price", "<=", "12345678901234567.88");
  await expect(user.rows("Documents")).toContainText(["19.90", "12345678901234567.88"]);
  await user.expectText("2 documents match");

  const schema = `/namespaces/${namespace}/collections/items/schema`;
  await cluster.request("PUT", schema, '{"schema":{"properties":{"price":{"maximum":99999999999999999.99}}}}');
  await user.visit(`data/${namespace}/items/schema`);
  await user.press("Change schema");
  await user.confirm("Set");
  expect(await cluster.request("GET", schema)).toContain("99999999999999999.99");

  await user.visit(`query/${namespace}`);
  await user.run('RETURN {carrier: "UA", "2014": 1.50, "2013": 2}');
  await expect(user.byRole("columnheader")).toHaveText(["Row", "carrier", "2014", "2013"]);
  await expect(user.cells("Rows")).toHaveText(["1", "UA", "1.50", "2"]);
});

test("a filter reads what is typed as the attribute's type, or says why not", async ({ user, cluster, namespace }) => {
  await cluster.query(
    namespace,
    `FOR hour IN [0, 11, 12, 24] INSERT {_key: CONCAT("h", hour), miles: hour * 100,
       at: DATE_ADD("2026-01-08", hour, "hours"), name: hour == 12 ? "Müller, Jürgen" : "Müller"} INTO trips`,
  );
  await user.visit(`data/${namespace}/trips`);
  for (const [field, operator, value, keys] of [
    ["at", "==", "2026-01-08T12:00:00Z", "h12"],
    ["at", ">=", "2026-01-08 12:00", "h12 h24"],
    ["at", "==", "2026-01-08", "h0 h11 h12"],
    ["at", "!=", "2026-01-08", "h24"],
    ["at", "<=", "2026-01-08", "h0 h11 h12"],
    ["miles", "<", "1,150", "h0 h11"],
    ["name", "IN", '"Müller, Jürgen", Nobody', "h12"],
  ] as const) {
    await filter(user, field, operator, value);
    await expect(user.rows("Documents").getByRole("link")).toHaveText(keys.split(" "));
    await user.press(/^Remove the filter/);
  }
  await filter(user, "miles", "==", "far");
  await user.expectText('miles: "far" is not a number');
  await filter(user, "mile", "==", "0");
  await user.expectText("Did you mean miles?");
});

test("a reload keeps the page of documents", async ({ user, page, cluster, namespace }) => {
  await cluster.query(namespace, "FOR n IN 1..120 INSERT {n} INTO log");
  await user.visit(`data/${namespace}/log`);
  await user.press("n");
  await expect(user.cells("Documents").last()).toHaveText("1");
  await user.press("Next page");
  await expect(user.cells("Documents").last()).toHaveText("51");
  await page.reload();
  await expect(user.cells("Documents").last()).toHaveText("51");
  await user.press(/^n/);
  await expect(user.cells("Documents").last()).toHaveText("120");
});

test("the builder compares numbers as numbers, sorts nulls last, and reopens as it was", async ({
  user,
  cluster,
  namespace,
}) => {
  await cluster.query(
    namespace,
    "FOR d IN [{miles: 200, delay: 5}, {miles: 300}, {miles: 4983, delay: 1}] INSERT d INTO trips",
  );
  await user.visit(`query/${namespace}`);
  await user.press("Build");
  await user.press("Add a condition");
  await user.choose("Field", "miles");
  await user.choose("Operator", "<");
  await user.fill("Value", "far");
  await user.expectText('miles: "far" is not a number');
  await expect(user.byRole("button", "Run in a new tab")).toBeDisabled();
  await user.fill("Value", "1,000");
  await user.choose("Sort by", "delay");
  await user.press("Greatest first", "checkbox");
  await user.confirm("Run in a new tab");
  await expect(user.rows("Rows")).toHaveText([/^1200/, /^2300/]);
  await user.press("Build");
  await expect(user.byRole("textbox", "Value")).toHaveValue("1,000");
});

test("a chart of a query has whole, distinct labels, and shows dates as dates", async ({ user, page, namespace }) => {
  await user.visit(`query/${namespace}`);
  for (const [base, step] of [
    ["1234567.89", "0.01"],
    ["0.00024", "0.00001"],
  ] as const) {
    await user.run(`FOR n IN 0..2 RETURN {day: CONCAT("2026-01-0", n + 1), v: ${base} + n * ${step}}`);
    await user.press("Chart", "tab");
    await expect(ticks(user, "x")).toHaveText(["Jan 1, 2026", "Jan 2, 2026", "Jan 3, 2026"]);
    const frame = await page.locator(".recharts-wrapper").boundingBox();
    await page.mouse.move((frame?.x ?? 0) + 150, (frame?.y ?? 0) + 100);
    await expect(page.locator(".recharts-tooltip-wrapper")).toContainText(base);
    const labels = await ticks(user, "y").allTextContents();
    expect(new Set(labels).size).toBe(5);
    for (const label of await ticks(user, "y").all())
      expect((await label.boundingBox())?.x).toBeGreaterThanOrEqual(frame?.x ?? Infinity);
  }
});

test("points are charted exactly, in the chosen windows and zone, also without the tag", async ({
  user,
  cluster,
  namespace,
}) => {
  const time = [Date.UTC(2026, 0, 1, 3), Date.UTC(2026, 0, 1, 12)];
  const series = [
    { tags: { site: "a" }, time, values: { v: [1234567.89, 1] } },
    { time, values: { v: [2, 3] } },
  ];
  await cluster.request("POST", "/timeseries/append", { namespace, collection: "meters", series });
  await user.visit(`data/${namespace}/meters`);
  await user.choose("Aggregate", "sum");
  await user.choose("Window", "day");
  await user.press("As a table", "checkbox");
  await expect(user.byRole("columnheader")).toHaveText(["Time", "site=(none)", "site=a"]);
  await user.expectText("sum of v per day in America/New_York");
  await expect(user.cells("sum of v per day")).toHaveText(["Dec 31, 2025", "2", "1234567.89"]);
  await user.choose("Time zone", "UTC");
  await expect(user.cells("sum of v per day")).toHaveText(["Jan 1, 2026", "5", /^1234568\.89/]);
  await user.choose("Window", "hour");
  await expect(user.cells("sum of v per hour").first()).toHaveText(/3:00:00.AM UTC/);
  await user.choose("Window", "second");
  await user.expectText("Choose a longer window");
});

for (const [stored, shown] of [
  ["2026-01-08T00:30:00", /^Jan 8, 2026, 12:30:00.AM$/],
  ["2026-01-08", /^Jan 8, 2026$/],
  ["2026-01-08T00:30:00Z", /^Jan 7, 2026, 07:30:00.PM EST$/],
] as const) {
  test(`documents with a time such as ${stored} are charted at that time`, async ({ user, cluster, namespace }) => {
    await cluster.request("POST", `/namespaces/${namespace}/collections`, { name: "log", model: "timeseries" });
    await cluster.request("PUT", entity(namespace, "log", "a"), { at: stored, v: 0.00024 });
    await user.visit(`data/${namespace}/log`);
    await user.press("As a table", "checkbox");
    await expect(user.byRole("cell")).toHaveText([shown, "0.00024"]);
  });
}
