/** One node with a backup schedule, whose key command holds a backup until the test lets it go on. */

import { exec } from "node:child_process";
import { readdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect } from "@playwright/test";
import { Cluster, PYTHON, python } from "./cluster";
import { entity, test as base } from "./fixtures";

const test = base.extend({
  cluster: async ({}, use, info) => {
    const cluster = await Cluster.planned();
    const [key, command] = [info.outputPath("key"), info.outputPath("print-key")];
    await python(".venv/bin/themis-server", "keys", "new", key);
    writeFileSync(command, `#!/bin/sh\nwhile [ -e '${key}.held' ]; do sleep 0.1; done\ncat '${key}'\n`, {
      mode: 0o700,
    });
    const settings = [
      "--set",
      "backup.interval_s=86400",
      "--set",
      "shards.replicas=1",
      "--set",
      `backup.destination=${join(cluster.data, "backups")}`,
      "--set",
      `backup.key_command=${command}`,
    ];
    await cluster.do("up", "--nodes", "1", "--shards", "1", "--port", String(cluster.port), ...settings);
    await use(cluster);
    await cluster.remove();
  },
});

test("a backup is taken on request, and shown while it runs", async ({ user, cluster }, info) => {
  const [key, button] = [info.outputPath("key"), user.byRole("button", "Back up now")];
  const manifests = () => readdirSync(join(cluster.data, "backups/manifests")).sort();
  await user.visit("topology");
  await expect(button).toBeEnabled();
  await cluster.request("PUT", entity("default", "items", "lamp"), { price: 30 });
  renameSync(key, `${key}.held`);
  await button.click();
  await user.expectText("node-1 is taking a backup");
  await expect(user.byRole("progressbar", "Backup")).toBeVisible();
  await expect(button).toBeDisabled();
  renameSync(`${key}.held`, key);
  await expect(button).toBeEnabled();
  await expect(user.cells("The last scheduled backups").first()).toHaveText(manifests().slice(-1));
  await user.expectText(join(cluster.data, "backups"));

  await user.rows("The last scheduled backups").first().getByRole("button").click();
  const command = await user.byRole("textbox", "Command").inputValue();
  await cluster.request("PUT", entity("default", "items", "lamp"), { price: 1 });
  const env = { PATH: `${dirname(PYTHON)}:${process.env.PATH ?? ""}`, THEMIS_BACKUP_KEY_COMMAND: `cat '${key}'` };
  await promisify(exec)(`${command} --overwrite`, { env });
  expect(await cluster.query("default", "FOR i IN items RETURN i.price")).toEqual([30]);
  await user.confirm("Close");

  renameSync(key, `${key}.lost`);
  await button.click();
  await expect(user.byRole("region", "Health")).toContainText(/the scheduled backup failed on node-1.*What to do:/);
  await expect(user.byRole("link", "1 finding")).toBeVisible();
  renameSync(`${key}.lost`, key);
  await button.click();
  await user.expectText("No problems found.");
});

base("the tour's cluster can be backed up", async ({ user }) => {
  await user.visit("topology");
  await user.press("Back up now");
  await expect(user.rows("The last scheduled backups").last()).toContainText("full", { timeout: 120_000 });
});
