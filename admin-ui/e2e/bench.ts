/** How long it takes from the demo's link, with an empty cache, until its questions are painted, and until Monaco is. */

import { LINK, test } from "./fixtures";

const ROUNDS = 9;
// A new window keeps the browser busy for a while, which is not the time of the page.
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
    const [questions, monaco] = await Promise.all([
      painted('[aria-label="Ask flights"] .MuiButton-outlined'),
      painted(".view-line"),
    ]);
    times["ready questions"].push(questions);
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
