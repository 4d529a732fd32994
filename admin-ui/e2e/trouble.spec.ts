import { expect } from "@playwright/test";
import { LINK, test } from "./fixtures";
import { SCENES } from "./scenes";

test.afterEach(({ cluster }) => cluster.do("act", "settle"));

test("nodes die while the page is open: one, then the majority", async ({ user, cluster }) => {
  await SCENES.metrics(user);
  await user.press("Topology", "link");
  await expect(user.byRole("article", "node-2")).toContainText("healthy");
  await cluster.do("kill", "2");
  await user.expectText("Degraded, but serving. node-1 gets no answer from node-2. One more loss can stop it.");
  await expect(user.byRole("article", "node-2")).toContainText(/does not answer.*Leads 0/);
  await expect(user.cells("Shards")).toContainText(["degraded", /^node-[13]$/, "node-2 (unreachable)"]);
  expect(await user.axeViolations()).toEqual([]);

  await user.press("Metrics", "link");
  await expect(user.byRole("region", "Health")).toContainText(/node node-2 .*What to do:/);
  await expect(user.byRole("region", "Figures")).toContainText("No answer from node-2.");
  await expect(user.byRole("application", "Requests a second").locator(".recharts-line-curve")).toHaveCount(3);
  await user.choose("Span", "7 days");
  await expect(user.byRole("region", "Figures")).toContainText("No answer from node-2.");
  await SCENES.table(user);

  await user.visit("data/flights/airlines");
  await expect(user.rows("Documents")).toHaveCount(16);
  await cluster.do("kill", "3");
  await user.expectText("No quorum. node-1 gets no answer from node-2, node-3.");
  await user.expectText(/As of \d+ s ago/);
  await expect(user.rows("Documents")).toHaveCount(16);
  await expect(user.byRole("button", "New document")).toBeDisabled();
  // The page identifies its user before it renders, which must work without a quorum.
  await user.page.reload();
  await user.press("What to do", "link");
  await expect(user.byRole("region", "Health")).toContainText(/writes and strong reads fail.*start those nodes/);
  await expect(user.byRole("region", "Health")).not.toContainText(/Out of date|the loss of|moves/);
  await expect(user.cells("Shards").nth(1)).toHaveText("down");
});

test("the page's own node hangs, dies and comes back", async ({ user, cluster }) => {
  await SCENES.collections(user);
  await SCENES.topology(user);
  await user.expectText("seen from node-1");
  await user.expectText("Survives the loss of any one rack of 3");
  await cluster.do("pause", "1");
  await user.expectText("node-1, which serves this page, does not answer.");
  await cluster.do("kill", "1");
  await expect(user.byRole("link", "Go to node-2")).toHaveAttribute(
    "href",
    `${cluster.endpoint(2)}/console/#/topology`,
  );
  await expect(user.byRole("region", "Shards")).toContainText(/As of \d+ s ago.*shard_001/);
  await expect(user.byRole("region", "Health")).toContainText("Out of date.");
  await expect(user.page.locator("[data-health=healthy]")).toHaveCount(0);
  await expect(user.byRole("button", "Drain node-2")).toBeDisabled();
  await user.visit("data/flights");
  await user.expectText(/336,776 \(\d+ s ago\)/);
  expect(await user.axeViolations()).toEqual([]);

  await cluster.do("start", "1");
  await expect(user.byRole("button", "New collection")).toBeEnabled();
  await expect(user.byRole("main")).not.toContainText("As of");
});

test("a chunk that fails to load reloads the page only if the node was upgraded, and the draft stays", async ({
  user,
  page,
}) => {
  await page.goto(LINK);
  await user.run("RETURN {lat: 1, lon: 2}");
  await page.route(/(Map|Graph)View-/, (route) => route.fulfill({ status: 404 }), { times: 2 });
  await Promise.all([page.waitForResponse("**/console/"), user.press("Graph", "tab")]);
  await user.expectText("This part cannot be shown.");

  await page.route(
    "**/console/",
    (route) => route.fulfill({ body: '<script src="./index-of-the-next-release.js"></script>' }),
    { times: 1 },
  );
  await Promise.all([page.waitForEvent("load"), user.press("Map", "tab")]);
  await user.press("Run");
  await expect(user.byRole("img", "Map of 1 place")).toBeVisible();
});
