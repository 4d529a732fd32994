/** Three plaintext nodes, of which one is converted as the page advises. */

import { readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { Cluster, python } from "./cluster";
import { needEncryption, test as base } from "./fixtures";

const MARKUP = "<b>notes.txt";

const test = base.extend({
  cluster: async ({}, use) => {
    await needEncryption();
    const cluster = await Cluster.planned();
    await cluster.do("up", "--nodes", "3", "--shards", "1", "--port", String(cluster.port));
    await use(cluster);
    await cluster.remove();
  },
});

/** Encrypts a stopped node, and adds the key to the settings of its next start. */
async function convert(cluster: Cluster, id: string): Promise<void> {
  const [key, file] = [join(cluster.data, `${id}.key`), join(cluster.data, "cluster.json")];
  await python(".venv/bin/themis-server", "keys", "new", key);
  await python(".venv/bin/themis-server", "encrypt", "--data", join(cluster.data, id), "--encryption-key-file", key);
  const state = JSON.parse(readFileSync(file, "utf8")) as { nodes: { id: string; settings: Record<string, string> }[] };
  for (const node of state.nodes) if (node.id === id) node.settings["encryption.key_file"] = key;
  writeFileSync(file, JSON.stringify(state));
}

test("coverage and key ages follow a conversion, a stray file and a rotation", async ({ user, page, cluster }) => {
  const panel = user.byRole("region", "Encryption at rest");
  const card = (node: number) => user.byRole("article", `Encryption of node-${node}`);
  const coverage = (node: number) => user.byRole("progressbar", `Coverage of node-${node}`);

  await user.visit("topology");
  await expect(panel).toContainText(/No node is encrypted.*themis-server encrypt/);

  await cluster.do("stop", "2");
  await user.press("Check again");
  await expect(card(2)).toContainText("does not answer");
  await expect(coverage(2)).toBeHidden();
  await expect(panel).toContainText("The coverage of node-2 is unknown.");

  await convert(cluster, "node-2");
  await cluster.do("start", "2");
  await user.press("Check again");
  await expect(coverage(2)).toHaveAttribute("aria-valuenow", "100");
  await expect(card(2)).toContainText(/^node-2encrypted.*Master key: set \d+ (s|min) ago · Recovery key: none/);
  await expect(card(1)).toContainText(/^node-1not encrypted0 %0 B of /);
  await expect(panel).toContainText("replicas on node-1, node-3 are plaintext.");
  await card(2).getByText("readable by design").click();
  await expect(user.byRole("table", "Readable files of node-2")).toContainText("keyring.json");

  const stray = join(cluster.data, "node-2", MARKUP);
  writeFileSync(stray, "x".repeat(2048));
  await page.clock.setFixedTime(Date.now() + 40 * 86_400_000);
  await user.press("Check again");
  await expect(card(2)).toContainText(/partly encrypted.*Master key: set 40 days ago/);
  await expect(coverage(2)).not.toHaveAttribute("aria-valuenow", "100");
  await expect(user.cells("Data keys of node-2")).toContainText(["1 (current)", "40 days"]);
  await expect(card(2)).toContainText("encrypted, 2 KiB not");
  await card(2).getByText("1 plaintext file").click();
  await expect(user.cells("Plaintext files of node-2")).toContainText([MARKUP, "2 KiB"]);

  // A node keeps its old key while there is a link that it cannot examine, so the rotation lasts until that is removed.
  rmSync(stray);
  symlinkSync("nowhere", stray);
  await cluster.request("POST", "/api/admin/encryption/rotate", { kind: "data", node_id: "node-2" });
  await expect.poll(() => cluster.request("GET", "/api/admin/encryption")).toContain('"failure"');
  await user.press("Check again");
  await expect(card(2).getByRole("alert")).toContainText(`${MARKUP} may need the old key`);
  await expect(user.byRole("progressbar", "Rotation of node-2")).toBeVisible();
  await expect(user.rows("Data keys of node-2")).toContainText(["1 (old)", "2 (current)"]);
  expect(await user.axeViolations()).toEqual([]);
  await page.setViewportSize({ width: 320, height: 800 });
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);

  rmSync(stray);
  await expect(user.rows("Data keys of node-2")).toHaveText([/^2 \(current\)/]);
  await expect(card(2)).not.toContainText(/Rotating|plaintext/);
});
