import { expect } from "@playwright/test";
import { test } from "./fixtures";

test("slow queries are grouped, and one click creates their index", async ({ user, cluster, namespace }) => {
  await cluster.query(namespace, "FOR n IN 1..500 INSERT {seat: n} INTO tickets");
  await Promise.all(
    [7, 8].map((seat) => cluster.query(namespace, `FOR t IN tickets FILTER t.seat == ${seat} RETURN [t, SLEEP(1)]`)),
  );
  await user.visit("metrics");
  await user.press(/^Slow statements/, "tab");
  const row = user.rows("Slow statements").filter({ hasText: namespace }).filter({ hasText: "t.seat == ?" });
  await expect(row.getByRole("cell")).toContainText([/^2$/, /^500$/, "tickets (seat)"]);

  await row.getByRole("button", { name: "Create index" }).click();
  await user.expectText("The index on tickets (seat) is being built.");
  await expect(row).not.toContainText("tickets (seat)");
  expect(await cluster.request("GET", `/namespaces/${namespace}/collections/tickets/indexes`)).toContain('["seat"]');
});

test("a plan that asks many shards offers a global index and colocation", async ({ user, cluster, namespace }) => {
  await cluster.query(namespace, "INSERT {seat: 1} INTO tickets");
  await user.page.route("**/query/explain", async (route) => {
    const suggested_routing = { global_indexes: [{ collection: "tickets", fields: ["seat"] }], colocation: true };
    await route.fulfill({ json: { ...((await (await route.fetch()).json()) as object), suggested_routing } });
  });
  await user.visit(`query/${namespace}`);
  await user.write("AQL query", "FOR t IN tickets FILTER t.seat == 1 RETURN t");
  await user.press("Explain");
  await user.expectText(`themis-admin namespace convert ${namespace} --placement colocated`);

  await user.press("Create global index");
  await user.expectText("The index on tickets (seat) is being built.");
  expect(await cluster.request("GET", `/namespaces/${namespace}/collections/tickets/indexes`)).toContain('"global"');
});
