/** Four nodes with 200 shards. CONSOLE_DOCUMENTS=1000000 runs it at its full size. */

import { expect } from "@playwright/test";
import { Cluster } from "./cluster";
import { test as base } from "./fixtures";

const STEP = 10_000;
const DOCUMENTS = Number(process.env.CONSOLE_DOCUMENTS ?? STEP);

const test = base.extend({
  cluster: async ({}, use) => {
    const cluster = await Cluster.planned();
    await cluster.do("up", "--nodes", "4", "--shards", "200", "--port", String(cluster.port));
    await use(cluster);
    await cluster.remove();
  },
});

test.setTimeout(300_000 + DOCUMENTS);

test("200 shards: every page, and a replica replaced, a node drained", async ({ user, cluster }) => {
  await user.visit("query");
  await user.expectText("There is no data yet.");
  await user.press("Data", "link");
  await user.press("New collection");
  await user.fill("Name", "items");
  await user.confirm("Create");
  await user.press("Query", "link");
  await user.run('INSERT {name: "Alice"} INTO users');
  await user.expectText("1 written");
  for (let done = 0; done < DOCUMENTS; done += STEP) {
    await cluster.query(
      "default",
      `FOR n IN ${done + 1}..${done + STEP} INSERT {n, name: CONCAT("item ", n)} INTO items`,
    );
  }
  await user.run("FOR d IN items COLLECT AGGREGATE last = MAX(d.n) RETURN last");
  await expect(user.cells("Rows")).toHaveText(["1", String(DOCUMENTS)]);

  await user.visit("data/default/items");
  await user.expectText(`Documents: ${DOCUMENTS.toLocaleString("en-US")}`);
  const first = await user.cells("Documents").first().innerText();
  await user.press("Next page");
  await expect(user.cells("Documents").first()).not.toHaveText(first);
  await user.press("Fields", "tab");
  await expect(user.cells("Fields")).toHaveText(["n", "number", "100 %"]);

  await user.visit("metrics");
  await user.expectText("No problems found.");
  await user.expectText("Survives the loss of any one rack of 4");

  await user.visit("topology");
  await user.expectText("1–25 of 200 rows");
  await user.fill("Find a shard or node", "shard_200");
  await user.press("shard_200");
  await user.expectText(/It owns 0\.\d+ % of all hashes/);
  await user.confirm("Close");
  await user.expectText("No problems found.");
  await user.expectText("This node has no backup schedule");
  await user.press("Replace replica of shard_200");
  const source = await user.byRole("combobox", "From").inputValue();
  const [moved] = await Promise.all([user.page.waitForResponse("**/replace-replica"), user.confirm("Replace")]);
  expect(await moved.text()).not.toContain(source);
  await user.expectText(`The replica of shard_200 is leaving ${source}.`);

  await user.press("Drain node-4");
  await user.confirm("Drain");
  await expect(user.byRole("article", "node-4")).toContainText("leaving");
  await user.press("Undrain node-4");
  await user.confirm("Undrain");
  await user.press("As a table", "checkbox");
  await expect(user.cells("Nodes", 3).nth(2)).toHaveText("up");
});
