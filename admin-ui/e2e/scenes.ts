/** Every page and visualization of the console, for accessibility checks and screenshots. */

import { expect } from "@playwright/test";
import type { Cluster } from "./cluster";
import { entity, LINK } from "./fixtures";
import type { User } from "./user";

type Scene = (user: User, cluster: Cluster) => Promise<void>;

export const PEOPLE = Buffer.from(
  'Customers 2024,,,\r\n\r\nzip,name,born,balance\r\n01067,Jürgen,01/02/1990,"1,234.50"\r\n10115,Ann,03/04/1991,7\r\n80331,Zoë,05/06/2001,12.5\r\n',
  "latin1",
);

async function start(user: User) {
  await user.page.goto(LINK);
  await expect(user.editor("AQL query")).toBeVisible();
  await user.expectText("The first documents of");
}

const savedQueryScene = (title: string, shows: string | RegExp) => async (user: User) => {
  await start(user);
  await user.openSaved(title);
  await expect(user.byRole("region", "Results")).toContainText(shows);
};

const visit = (route: string, shows: string | RegExp) => async (user: User) => {
  await user.visit(route);
  await user.expectText(shows);
};

export const SCENES = {
  start,
  table: savedQueryScene("Planes by maker", "BOEING1630"),
  json: savedQueryScene("The longest delay, with its weather", /"minutes_late":\s1301/),
  async graph(user) {
    await savedQueryScene("Routes from JFK", /LAX.*67 vertices, 66 links/)(user);
    await user.byRole("option", "DEN, airports").locator("circle").last().dblclick();
    await user.expectText("Added 2 neighbors.");
    await user.expectText("Denver Intl");
  },
  map: savedQueryScene("Where the airports are", /Denver Intl/),
  chart: savedQueryScene("Delay by hour of the day", /departurearrival.*departurearrival/),
  async sql(user) {
    await start(user);
    await user.openSaved("Shares of the airlines SQL");
    // On a slow host the first statement can time out, while its table file is still being built.
    await expect(async () => {
      await user.press("Run");
      await expect(user.cells("Rows")).toHaveText(["1", "United Air Lines Inc.", "5823", "36.0"]);
    }).toPass();
  },
  async plan(user) {
    await savedQueryScene("Planes by maker", "BOEING")(user);
    await user.press("Profile");
    await expect(user.cells("Plan")).toContainText(["FOR p IN planes", "3,322", "3,322", "full scan"]);
  },
  async builder(user) {
    await start(user);
    await user.press("Build");
    await user.choose("Collection", "flights");
    await user.choose("Group by", "carrier");
    await user.press("Add a condition");
    await user.choose("Field", "dest");
    await user.fill("Value", "LAX");
    await user.expectText('FILTER d.dest == "LAX"');
  },
  collections: visit("data/flights", "336,776"),
  async documents(user) {
    await user.visit("data/flights/airlines");
    await user.rows("Documents").getByRole("link").nth(2).click();
    await expect(user.editor("Document")).toContainText("carrier");
  },
  async filter(user) {
    const where = encodeURIComponent('[["dest"],"==","LAX"]');
    await user.visit(`data/flights/flights/documents?where=${where}&sort-desc=dep_delay`);
    await user.expectText("16,174 documents match");
    await expect(user.cells("Documents")).toContainText(["JFK airports", "LAX airports", "800"]);
    await user.rows("Documents").nth(1).getByRole("checkbox").check();
  },
  async similar(user) {
    await user.visit("data/flights/places/documents/DEN");
    await user.byRole("region", "DEN").getByRole("button", { name: "Find similar" }).click();
    await expect(user.cells("Similar documents")).toContainText(["EGE", "0.7022"]);
  },
  async series(user) {
    await user.visit("data/flights/weather");
    await expect(user.byRole("application", "avg of temp per day")).toContainText("2013");
    await user.expectText("origin=LGA");
  },
  fields: visit("data/flights/planes/fields", "manufacturer"),
  async conflict(user, cluster) {
    const path = entity("shop", "products", "tea");
    await cluster.request("PUT", path, { name: "Sencha", price: 4.5, stock: 120 });
    await user.visit("data/shop/products/documents/tea");
    await user.write("Document", JSON.stringify({ name: "Sencha, first flush", price: 5.2, stock: 120 }, null, 2));
    await cluster.request("PUT", path, { name: "Sencha", price: 4.9, stock: 96 });
    await user.press("Save");
    await user.expectText("choose what to keep");
  },
  async import(user) {
    await user.visit("data/flights/+import");
    await user.upload("customers.csv", PEOPLE);
    await user.press(/day first/);
    await user.expectText("01/02/1990 → 1990-02-01");
  },
  topology: visit("topology", "shard_001"),
  async metrics(user) {
    await user.visit("metrics");
    await expect(user.byRole("application", "Requests a second").locator(".recharts-line-curve")).toHaveCount(3);
  },
} satisfies Record<string, Scene>;
