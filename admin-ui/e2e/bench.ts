/** Measures the time from opening the demo's link, with an empty cache, until its saved queries and Monaco appear. */

import { LINK, test } from "./fixtures";

const ROUNDS = 9;
// Opening a window keeps the browser busy for a while, which must not count as load time.
const WINDOW_MS = 1500;

test("first useful paint", async ({ browser }) => {
  const times = { "ready questions": [] as number[], Monaco: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    const page = await browser.newPage();
    await page.waitForTimeout(WINDOW_MS);
    await page.goto(LINK, { waitUntil: "commit" });
    const painted = (selector: string) =>
      page.evaluate(async (wanted) => {
        while (!document.querySelector(wanted)) await new Promise(requestAnimationFrame);
        await new Promise(requestAnimationFrame);
        return Math.round(performance.now());
      }, selector);
    const [savedQueries, monaco] = await Promise.all([
      painted('[aria-label="Explore flights"] .MuiButton-outlined'),
      painted(".view-line"),
    ]);
    times["ready questions"].push(savedQueries);
    times.Monaco.push(monaco);
    await page.close();
  }
  console.table(
    Object.entries(times).map(([what, all]) => ({
      what,
      "median ms": all.toSorted((a, b) => a - b)[(ROUNDS - 1) / 2],
      "slowest ms": Math.max(...all),
    })),
  );
});
