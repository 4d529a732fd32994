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
