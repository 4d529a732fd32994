import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";
import { PEOPLE, SCENES } from "./scenes";

test("vector and full-text indexes are declared, show their build, and are dropped", async ({
  user,
  page,
  cluster,
  namespace,
}) => {
  await cluster.request("PUT", entity(namespace, "articles", "fox"), {
    title: "Foxes",
    body: "Füchse",
    embedding: [1, 0, 0],
  });
  await user.visit(`data/${namespace}/articles/indexes`);
  await user.press("New index");
  await user.fill("Fields", "embedding");
  await user.choose("Type", "vector");
  await expect(user.byRole("button", "Create")).toBeDisabled();
  await user.fill("Dimensions", "3");
  await user.confirm("Create");
  await expect(user.cells("Indexes")).toContainText(["embedding", "vector, 3 dimensions", "ready"]);
  await expect(user.byRole("button", "Verify embedding")).toBeHidden();
  await user.press("Drop embedding");
  await user.confirm("Drop");

  // The build of one document is too short to be seen.
  await page.route("**/indexes", async (route) => {
    if (route.request().method() !== "GET") return route.fallback();
    const { items } = (await (await route.fetch()).json()) as { items: object[] };
    return route.fulfill({ json: { items: items.map((index) => ({ ...index, state: "building", progress: 0.42 })) } });
  });
  await user.press("New index");
  await user.fill("Fields", "title, body");
  await user.choose("Type", "fulltext");
  await user.fill("Analyzer", "german");
  await user.press("Create");
  await user.expectText(/'german' is not a text analyzer: use one of text_de/);
  await user.fill("Analyzer", "text_de");
  await user.confirm("Create");
  await expect(user.byRole("progressbar", "Build of title_body")).toHaveAttribute("aria-valuenow", "42");
  expect(await user.axeViolations()).toEqual([]);
  await page.unrouteAll({ behavior: "wait" });
  await expect(user.cells("Indexes")).toContainText(["title, body", "fulltext, text_de", "ready"]);
});

test("the life cycle of a collection: documents, an index, a schema", async ({ user, cluster, namespace }) => {
  const key = "a b%20#?ü";
  await user.visit(`data/${namespace}`);
  await user.press("New collection");
  await user.fill("Name", "goods");
  await user.confirm("Create");
  await user.press("New document");
  await user.fill("Key", key);
  await user.write("New document", '{"z": 1.0, "2": 9007199254740993,}');
  await user.press("Create");
  await user.expectText(/line 1 column 34/);
  await user.write("New document", '{"z": 1.0, "2": 9007199254740993}');
  await user.confirm("Create");
  await expect(user.editor("Document")).toContainText("9007199254740993");
  expect(await cluster.request("GET", entity(namespace, "goods", key))).toBe('{"z":1.0,"2":9007199254740993}');

  await user.press("Indexes", "tab");
  await user.press("New index");
  await user.fill("Fields", "z");
  await user.confirm("Create");
  await expect(user.cells("Indexes")).toContainText(["z", "persistent", "ready"]);
  expect(await user.axeViolations()).toEqual([]);
  await user.press("Verify z");
  await user.expectText("The index is consistent with the documents.");
  await user.confirm("Close");
  await user.press("Drop z");
  await user.confirm("Drop");
  await user.expectText("No indexes.");

  await cluster.request("PUT", entity(namespace, "goods", "twin"), { z: 1 });
  await user.press("New index");
  await user.fill("Fields", "z");
  await user.press("Unique: no two documents may share a value", "checkbox");
  await user.confirm("Create");
  await expect(user.cells("Indexes")).toContainText(["z", "persistent, unique", "failed"]);
  await user.press("Details of z");
  await expect(user.cells("Duplicates")).toContainText(["1", "twin"]);
  expect(await user.axeViolations()).toEqual([]);
  await user.confirm("Close");
  await cluster.request("DELETE", entity(namespace, "goods", "twin"));

  await user.press("Schema", "tab");
  await user.press("Set a schema");
  await user.write("New schema", '{"schema": {"required": ["price"]}}');
  await user.confirm("Set");
  await user.expectText("1 older document does not conform.");
  expect(await user.axeViolations()).toEqual([]);
  await user.press("Change schema");
  await user.confirm("Set");
  await user.rows("Documents that do not conform").getByRole("link").click();
  await user.write("Document", '{"z": 2}');
  await user.press("Save");
  await user.expectText(/price.*\(required\)/);
  await user.write("Document", '{"price": 2}');
  await user.press("Save");
  await expect(user.cells("Documents")).toHaveText([key, "2"]);
  await user.press("Delete");
  await user.confirm("Delete");
  await user.expectText("No documents.");

  await user.press("Drop collection");
  await expect(user.byRole("button", "Drop")).toBeDisabled();
  await user.fill("Type its name", "goods");
  await user.confirm("Drop");
  await user.expectText("No collections.");
});

test("a conflict shows base, theirs and mine, and loses nobody's change", async ({ user, cluster }) => {
  const path = entity("shop", "products", "tea");
  await SCENES.conflict(user, cluster);
  await expect(user.cells("Changes")).toHaveText(["price", "4.5", "4.9", "5.2"]);
  await expect(user.byRole("button", "Save merged")).toBeDisabled();
  await user.press("Keep mine for /price", "radio");
  await cluster.request("PUT", path, { name: "Sencha", price: 4.9, stock: 95 });
  await user.press("Save merged");
  await user.expectText("The document changed again");
  await user.press("Keep mine for /price", "radio");
  await user.confirm("Save merged");
  expect(await cluster.request("GET", path)).toBe('{"name":"Sencha, first flush","price":5.2,"stock":95}');
});

test("a draft outlives a reload, and the deletion of its document", async ({ user, page, cluster, namespace }) => {
  const path = entity(namespace, "notes", "one");
  await cluster.request("PUT", path, { text: "old" });
  await user.visit(`data/${namespace}/notes/documents/one`);
  await user.write("Document", '{"text": "new"}');
  await cluster.request("DELETE", path);
  await page.reload();
  await user.press("Save");
  await user.confirm("Create it again");
  expect(await cluster.request("GET", path)).toBe('{"text":"new"}');
});

test("a write whose response is lost is sent again, and happens once", async ({ user, page, cluster, namespace }) => {
  await cluster.query(namespace, "INSERT {n: 1} INTO notes");
  await user.visit(`data/${namespace}/notes`);
  await page.route(
    "**/entities",
    async (route) => {
      await route.fetch();
      await route.abort();
    },
    { times: 1 },
  );
  await user.press("New document");
  await user.write("New document", '{"n": 2}');
  await user.press("Create");
  await user.expectText("This may have been saved");
  await user.confirm("Create");
  expect(await cluster.query(namespace, "FOR d IN notes SORT d.n RETURN d.n")).toEqual([1, 2]);
});

test("a table of 300 columns is paged and searched", async ({ user, cluster, namespace }) => {
  await cluster.query(
    namespace,
    'FOR n IN 1..100 INSERT ZIP((FOR c IN 1..300 RETURN CONCAT("c", c)), 1..300) INTO wide',
  );
  await user.visit(`data/${namespace}/wide`);
  await user.expectText("1–30 of 300 columns");
  await user.fill("Find a column", "c299");
  await expect(user.cells("Documents").last()).toHaveText("299");
  await user.press("Open in query editor");
  await user.expectText(/^100 rows/);
  await user.press("Next columns");
  await expect(user.cells("Rows").last()).toHaveText("60");
});

test("a document of 1 MiB is truncated in the list, and edited whole", async ({ user, page, cluster, namespace }) => {
  const path = entity(namespace, "large", "one");
  const document = {
    text: "word ".repeat(100_000),
    list: Array.from({ length: 42_000 }, (_, n) => ({ n: n + 100_000 })),
  };
  expect(JSON.stringify(document).length).toBeGreaterThan(2 ** 20 - 3000);
  await cluster.request("PUT", path, document);
  await user.visit(`data/${namespace}/large/documents/one`);
  await expect(user.cells("Documents")).toContainText(["one", "(488 KiB)", "(533 KiB)"]);
  await user.editor("Document").click();
  await page.keyboard.press("Control+Home");
  await page.keyboard.press("End");
  await page.keyboard.type('"a":1,');
  await cluster.request("PUT", path, { ...document, b: 2 });
  await user.press("Save");
  await user.confirm("Save merged");
  expect(JSON.parse(await cluster.request("GET", path))).toEqual({ ...document, a: 1, b: 2 });
});

test("an ambiguous CSV file is clarified, previewed and imported", async ({ user, page, cluster, namespace }) => {
  await user.visit(`data/${namespace}`);
  await user.press("Import a file", "link");
  await user.upload("Our Customers.csv", PEOPLE);
  await user.expectText("which day is 01/02/1990?");
  await expect(user.byRole("button", "Import")).toBeDisabled();
  await user.press(/month first/);
  await user.expectText("1,234.50 → 1234.5");
  await page.reload();
  await user.press("Key", "combobox");
  await user.press("zip", "option");
  await user.press("Import");
  await user.expectText("Done: 3 rows written.");
  expect(JSON.parse(await cluster.request("GET", entity(namespace, "our_customers", "01067")))).toEqual({
    zip: "01067",
    name: "Jürgen",
    born: "1990-01-02",
    balance: 1234.5,
  });
  await user.press("Open our_customers");
  await expect(user.rows("Documents")).toHaveCount(3);
  await user.press("Export");
  expect(await user.download("Download all rows")).toContain("01067,Jürgen,1990-01-02,1234.5");
  await user.expectText("CSV writes null like a missing attribute");
});

test("a file of several parts arrives whole, and its rejected rows come back", async ({ user, cluster, namespace }) => {
  await cluster.request("PUT", entity(namespace, "lines", "k7"), { n: 0 });
  const lines = Array.from({ length: 3000 }, (_, n) => JSON.stringify({ _key: `k${n}`, n, text: "ü".repeat(300) }));
  await user.visit(`data/${namespace}/+import/lines`);
  await user.upload("empty.csv", Buffer.of());
  await user.expectText("empty.csv is empty.");
  await user.upload("many.jsonl", Buffer.from(lines.join("\n")));
  await user.press("Import");
  await user.expectText("Done: 2,999 rows written, 1 rejected.");
  expect(JSON.parse(await user.download("Download the rejected rows"))).toMatchObject([{ row: 8 }]);
  expect(await cluster.query(namespace, "RETURN SUM(FOR d IN lines RETURN LENGTH(d.text))")).toEqual([2999 * 300]);
});

test("foreign keys show on both sides, and survive a change of the schema", async ({ user, cluster, namespace }) => {
  const edge_definitions = [{ collection: "knows", from: ["people"], to: ["people"] }];
  await cluster.request("PUT", entity(namespace, "pets", "rex"), {});
  await cluster.request("POST", `/namespaces/${namespace}/graphs`, {
    name: "social",
    edge_definitions,
    integrity: true,
  });
  await user.visit(`data/${namespace}`);
  await expect(user.cells("Graphs")).toHaveText(["social", "knows: people → people", "enforced"]);

  await user.visit(`data/${namespace}/pets/schema`);
  await user.press("Set a schema");
  await user.write("New schema", '{"schema": {}, "foreign_keys": [{"fields": ["owner"], "references": "people"}]}');
  await user.confirm("Set");
  await user.press("Change schema");
  await user.confirm("Set");
  await expect(user.cells("Foreign keys")).toHaveText(["fk_owner", "owner", "people", "_key", "restrict", "yes"]);
  await user.press("people", "link");
  await expect(user.rows("Referenced by")).toContainText(["graph social", "graph social", "fk_owner"]);
  expect(await user.axeViolations()).toEqual([]);
});

test("change images are turned on and off", async ({ user, page, cluster, namespace }) => {
  await cluster.request("PUT", entity(namespace, "orders", "o1"), { state: "open" });
  await user.visit(`data/${namespace}/orders`);
  const mark = page.getByText("change images", { exact: true });
  await user.press("Feed settings");
  await user.confirm("Turn on");
  await expect(mark).toBeVisible();
  await user.press("Feed settings");
  await user.confirm("Turn off");
  await expect(mark).toBeHidden();
});
