/** One node that grows from two shards, and shrinks again. Screenshots are saved in .cache/screenshots. */

import { join } from "node:path";
import { expect } from "@playwright/test";
import { Cluster, ROOT } from "./cluster";
import { test as base } from "./fixtures";

const DOCUMENTS = 6000;

const test = base.extend({
  cluster: async ({}, use) => {
    const cluster = await Cluster.planned();
    await cluster.do("up", "--nodes", "1", "--shards", "2", "--port", String(cluster.port));
    await use(cluster);
    await cluster.remove();
  },
});

test("shards are added, rebalanced, rolled back, split, merged and removed", async ({ user, page, cluster }) => {
  const { keyboard } = page;
  const state = user.byRole("region", "Rebalancing").getByRole("status");
  const dialog = user.byRole("dialog");
  const shard = (id: string) => user.rows("Shards").filter({ hasText: id });
  const job = async () => JSON.parse(await cluster.request("GET", "/api/admin/rebalance")) as object;

  async function activate(name: string) {
    await expect(user.byRole("button", name)).toBeEnabled();
    await user.reach(user.byRole("button", name));
    await keyboard.press("Enter");
  }
  async function submit(verb: string) {
    await expect(dialog).toBeVisible();
    await activate(verb);
    await expect(dialog).toBeHidden();
  }
  async function inspect(name: string) {
    expect(await user.axeViolations()).toEqual([]);
    for (const width of [390, 1440]) {
      await page.setViewportSize({ width, height: 900 });
      const path = join(ROOT, ".cache/screenshots", `rebalance-${name}-${width}.png`);
      await page.screenshot({ path, fullPage: await dialog.isHidden() });
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
    }
  }
  async function finished(id: number) {
    await expect(user.byRole("heading", new RegExp(`^Rebalance ${id}:`))).toBeVisible();
    await expect(state).toHaveText("done");
  }

  await cluster.query("default", `FOR n IN 1..${DOCUMENTS} INSERT {n, text: "${"x".repeat(1000)}"} INTO items`);
  await user.visit("topology");
  await user.expectText("There has been no rebalance so far.");
  await activate("Rebalance");
  await user.expectText("There is nothing to move: balanced.");
  await expect(user.byRole("button", "Start")).toBeDisabled();
  await keyboard.press("Escape");

  await user.reach(user.byRole("button", "Add shards"), "Shift+Tab");
  await keyboard.press("Enter");
  await user.fill("How many", "2");
  await submit("Add");
  await expect(shard("shard_004")).toContainText("no keys");
  await user.press("shard_004");
  await user.expectText("It owns no keys");
  await user.confirm("Close");

  await activate("Rebalance");
  await expect(user.rows("Planned moves").first()).toContainText(/shard_00[12] → shard_00[34].*%.*iB/);
  expect(await job(), "a dry run starts nothing").toMatchObject({ state: "idle" });
  await user.fill("Rate limit in MiB/s", "fast");
  await expect(user.byRole("button", "Start")).toBeDisabled();
  await user.fill("Rate limit in MiB/s", "0.03125");
  await inspect("plan");
  await submit("Start");
  await expect(user.byRole("table", "Moves")).toContainText(/[1-9]\d* %[\d.]+ .iB of [\d.]+ MiB[\d.]+ (s|min)/);
  expect(await job()).toMatchObject({ state: "running", mode: "gradual", max_bytes_per_s: 32_768 });
  await inspect("running");

  await activate("Pause");
  await submit("Pause");
  await expect(state).toHaveText("paused");
  await expect(user.byRole("button", "Resume")).toBeFocused();
  await keyboard.press("Enter");
  await submit("Resume");
  await expect(state).toHaveText("running");
  await activate("Cancel");
  await expect(dialog.getByRole("button")).toHaveText(["Go back", "Cancel it"]);
  await submit("Cancel it");
  await expect(state).toHaveText("canceled");

  await user.press("Rebalance");
  await user.fill("Rate limit in MiB/s", "0.01");
  await user.confirm("Start");
  await user.press("Change pace");
  await user.choose("Mode", "fast");
  await user.fill("Rate limit in MiB/s", "");
  await user.confirm("Change");
  await finished(2);
  expect(await job()).toMatchObject({ mode: "fast", max_bytes_per_s: 0 });
  await expect(shard("shard_004")).toContainText(/2\d(\.\d)? %1,\d{3}2\d(\.\d)? %/);

  await user.press("Roll back");
  await user.choose("Mode", "fast");
  await user.confirm("Roll back");
  await finished(3);
  await expect(shard("shard_004")).toContainText("no keys");

  await user.press("Split");
  await user.choose("Shard", "shard_004");
  await expect(dialog).toContainText("shard_004 has no hash ranges to split");
  await user.choose("Shard", "shard_001");
  await expect(user.rows("Planned moves")).toContainText(["shard_001 → shard_005"]);
  await user.choose("Mode", "fast");
  await user.confirm("Split");
  await finished(4);

  await user.press("Merge");
  await user.choose("Shard", "shard_005");
  await user.choose("Into", "shard_003");
  await user.choose("Mode", "fast");
  await user.confirm("Merge");
  await finished(5);

  await user.press("Remove");
  await user.choose("Shard", "shard_004");
  await user.confirm("Remove");
  await expect(user.rows("Shards")).toContainText(["shard_001", "shard_002", "shard_003"]);
  await expect(user.rows("Shards")).toHaveCount(3);
  await user.expectText("Leads 3 of its 3 replicas");
  expect(await cluster.query("default", "FOR d IN items COLLECT WITH COUNT INTO n RETURN n")).toEqual([DOCUMENTS]);

  // No request makes a move fail on a healthy node, so this response is mocked.
  const error = "the copy <b>differs</b>";
  const move = { source: "shard_001", target: "shard_002", share: 0.25, copied_bytes: 0, total_bytes: 4096 };
  const failed = { state: "failed", error, copied_bytes: 0, moves: [{ ...move, state: "failed", error }] };
  const json = { ...(await job()), ...failed };
  await page.route("**/api/admin/rebalance", (route) => route.fulfill({ json }));
  await expect(user.byRole("region", "Rebalancing").getByRole("alert")).toContainText(error);
  await expect(user.rows("Moves")).toContainText([`failed: ${error}`]);
  await expect(user.byRole("button", "Resume")).toBeEnabled();
  await expect(user.byRole("button", "Roll back")).toBeHidden();
  await inspect("failed");
});
