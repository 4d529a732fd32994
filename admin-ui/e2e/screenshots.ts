/** Saves screenshots of all scenes at three widths in .cache/screenshots, and updates those in the documentation. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster, ROOT } from "./cluster";
import { needEncryption, test } from "./fixtures";
import { SCENES } from "./scenes";
import { logIn, test as secured } from "./secured";
import type { User } from "./user";

const TOUR = readFileSync(join(ROOT, "docs/console/index.md"), "utf8");
const SETTLE_MS = 500;

/** Captures the window, or one panel. */
async function capture(user: User, name: string, panel?: string): Promise<void> {
  const { page } = user;
  const subject = panel ? user.byRole("region", panel) : page;
  await page.mouse.move(0, 0);
  for (const width of [1440, 1024, 390]) {
    for (const scheme of ["light", "dark"] as const) {
      await page.setViewportSize({ width, height: 900 });
      await user.use(scheme);
      await page.waitForTimeout(SETTLE_MS);
      const file = `${name}-${width}-${scheme}.png`;
      await subject.screenshot({ path: join(ROOT, ".cache/screenshots", file), fullPage: width < 1440 });
      if (TOUR.includes(`(${file})`)) await subject.screenshot({ path: join(ROOT, "docs/console", file) });
    }
  }
}

for (const [name, scene] of Object.entries(SCENES)) {
  test(name, async ({ user, cluster }) => {
    await scene(user, cluster);
    await capture(user, name);
  });
}

secured("login and users", async ({ user }) => {
  await user.visit("access");
  await user.expectText("Log in to ThemisDB");
  await capture(user, "login");
  await logIn(user, "root");
  await user.expectText("writer in shop");
  await capture(user, "users");
});

const encrypted = test.extend({
  cluster: async ({}, use) => {
    await needEncryption();
    const cluster = await Cluster.planned();
    await cluster.do("up", "--encrypted", "--shards", "8", "--port", String(cluster.port));
    await use(cluster);
    await cluster.remove();
  },
});

encrypted("encryption", async ({ user, cluster }) => {
  await cluster.query("default", "FOR n IN 1..10000 INSERT {n} INTO items");
  await user.visit("topology");
  await user.expectText("readable by design");
  await capture(user, "encryption", "Encryption at rest");
});
