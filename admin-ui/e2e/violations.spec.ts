import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";

const TABLE = "Documents that do not conform";

test("a violation of a schema shows the key, the field and the rule", async ({ user, page, cluster, namespace }) => {
  const put = (collection: string, key: string, body: object) =>
    cluster.request("PUT", entity(namespace, collection, key), body);
  await put("customers", "ada", {});
  await put("orders", "A-1001", { customer: "ada", total: 12 });
  await put("orders", "A-1002", { customer: "bob", total: 30 });
  await put("orders", "A-1003", { customer: "ada", total: -5, address: { zip: 53111 } });
  await put("orders", "<b>draft", { customer: "ada" });
  await cluster.request("PUT", `/namespaces/${namespace}/collections/orders/schema`, {
    schema: { required: ["total"], properties: { address: { properties: { zip: { type: "string" } } } } },
    checks: { positive: "NEW.total == null || NEW.total > 0" },
    foreign_keys: [{ name: "buyer", fields: ["customer"], references: "customers" }],
  });

  await user.visit(`data/${namespace}/orders/schema`);
  await user.expectText("3 older documents do not conform.");
  await expect(user.rows(TABLE)).toHaveCount(4);
  const expected = [
    ["<b>draft", "total", "required", /required/],
    ["A-1002", "customer", "buyer", "it refers to customers/bob, which does not exist"],
    ["A-1003", "address.zip", "type", /53111/],
    ["A-1003", "total", "positive", /NEW\.total > 0/],
  ];
  for (const [row, cells] of expected.entries()) await expect(user.cells(TABLE, row)).toHaveText(cells);
  expect(await user.axeViolations()).toEqual([]);

  await put("customers", "bob", {});
  await expect(user.rows(TABLE)).toHaveCount(3);
  await user.press("<b>draft", "link");
  await expect(user.editor("Document")).toContainText("ada");
  expect(page.url()).toContain("draft");
});

test("a graph lists the edges that lack an end", async ({ user, cluster, namespace }) => {
  await cluster.request("PUT", entity(namespace, "towns", "bonn"), {});
  await cluster.request("POST", `/namespaces/${namespace}/collections`, { name: "roads", model: "graph" });
  await cluster.request("PUT", entity(namespace, "roads", "b9"), { _from: "towns/bonn", _to: "towns/atlantis" });
  await cluster.request("POST", `/namespaces/${namespace}/graphs`, {
    name: "map",
    edge_definitions: [{ collection: "roads", from: ["towns"], to: ["towns"] }],
    integrity: true,
  });

  await user.visit(`data/${namespace}`);
  await user.press("1 older edge lacks an end");
  await expect(user.cells("Edges that lack an end")).toHaveText([
    "roads/b9",
    "_to",
    "map",
    "it refers to towns/atlantis, which does not exist",
  ]);
  expect(await user.axeViolations()).toEqual([]);
});
