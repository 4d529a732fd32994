import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";

test("a namespace is colocated, converted and given a global index", async ({ user, page, cluster }) => {
  const namespace = `tenant_${crypto.randomUUID().slice(0, 6)}`;
  const lookUp = async (routing: string) => {
    await user.visit(`query/${namespace}`);
    await user.run('FOR t IN tickets FILTER t.owner == "ada" RETURN t');
    await expect(user.byRole("region", "Results").getByRole("status")).toContainText(routing);
    await user.press("Explain");
    await user.expectText(`Routing: ${routing}`);
  };
  await user.visit("data");
  await user.press("New namespace");
  await user.fill("Name", namespace);
  await user.choose("Placement", "colocated");
  await user.confirm("Create");
  await user.expectText(/Colocated: its data is on shard_\d+\./);
  await cluster.request("PUT", entity(namespace, "tickets", "t1"), { owner: "ada" });
  await lookUp("namespace-local, 1 shard on 1 node");

  // The conversion of one document is too short to be seen.
  await page.route("**/placement", async (route) => {
    const status = (await (await route.fetch()).json()) as { state: string };
    const copying = { state: "copying", target: "hashed", copied_entities: 420, total_entities: 1000 };
    return route.fulfill({ json: status.state === "idle" ? status : { ...status, ...copying } });
  });
  await user.visit(`data/${namespace}`);
  await user.press("Convert");
  await user.confirm("Convert");
  await expect(user.byRole("progressbar", "Conversion")).toHaveAttribute("aria-valuenow", "42");
  expect(await user.axeViolations()).toEqual([]);
  await page.unrouteAll({ behavior: "wait" });
  await expect(user.byRole("progressbar", "Conversion")).toBeHidden();
  await user.expectText("Hashed: its data is spread over all shards.");

  await user.visit(`data/${namespace}/tickets/indexes`);
  await user.press("New index");
  await user.fill("Fields", "owner");
  await user.choose("Scope", "global");
  await user.confirm("Create");
  await expect(user.cells("Indexes")).toContainText(["owner", "persistent", "global", "ready"]);
  await lookUp("single shard, 1 shard on 1 node");
});
