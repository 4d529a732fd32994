/** Pictures of all scenes at three widths in .cache/screenshots, and those of the documentation in their place. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./cluster";
import { test } from "./fixtures";
import { SCENES } from "./scenes";

const TOUR = readFileSync(join(ROOT, "docs/console/index.md"), "utf8");
const SETTLE_MS = 500;

for (const [name, scene] of Object.entries(SCENES)) {
  test(name, async ({ user, page, cluster }) => {
    await scene(user, cluster);
    await page.mouse.move(0, 0);
    for (const width of [1440, 1024, 390]) {
      for (const scheme of ["light", "dark"] as const) {
        await page.setViewportSize({ width, height: 900 });
        await user.use(scheme);
        await page.waitForTimeout(SETTLE_MS);
        const file = `${name}-${width}-${scheme}.png`;
        await page.screenshot({ path: join(ROOT, ".cache/screenshots", file), fullPage: width < 1440 });
        if (TOUR.includes(`(${file})`)) await page.screenshot({ path: join(ROOT, "docs/console", file) });
      }
    }
  });
}
