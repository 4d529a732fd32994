import { expect } from "@playwright/test";
import { entity, test } from "./fixtures";

const MARKUP = "<img src=x onerror=alert(1)> <mark>&amp;</mark> Wireless";

test("the search box finds, highlights, filters and pages", async ({ user, page, cluster, namespace }) => {
  await cluster.query(
    namespace,
    'FOR n IN 1..24 INSERT {title: n <= 12 ? "Wireless mouse" : "Cable", tags: n <= 3 ? ["new", "sale"] : ["sale"]} INTO items',
  );
  await cluster.request("PUT", entity(namespace, "items", "odd"), { title: MARKUP, tags: ["odd"] });
  const hits = user.byRole("list", "Results").getByRole("listitem");
  await user.visit(`data/${namespace}/items/search?in=title`);
  await user.expectText("25 documents match");
  await user.byRole("searchbox", "Search text").pressSequentially("wirelss");
  await expect(page).toHaveURL(/q=wirelss/);
  await user.expectText("13 documents match");
  await user.press("Next page");
  await expect(hits).toHaveCount(3);

  await user.byRole("combobox", "Facets").click();
  await user.press("tags", "option");
  await expect(user.byRole("checkbox", "sale 12")).toBeVisible();
  await user.press("odd 1", "checkbox");
  await expect(hits).toHaveText([/^odd/]);
  await page.reload();
  await expect(hits).toContainText(MARKUP);
  await expect(hits.locator("mark, img")).toHaveText(["Wireless"]);
  expect(await user.axeViolations()).toEqual([]);

  await user.press("Open as AQL");
  await expect(user.editor("AQL query")).toContainText("MATCH_TEXT");
  await expect(user.rows("Rows").first()).toContainText('{"value":"odd","count":1}');
});

test("results are grouped, sorted and ranked by similarity", async ({ user, page, cluster, namespace }) => {
  await cluster.query(
    namespace,
    `FOR n IN 10..33 INSERT {_key: CONCAT("c", n), title: CONCAT("wifi_setup_", n, ".pdf"),
       article: FLOOR(n / 2), embedding: n < 13 ? [1, n / 100] : [0, 1]} INTO chunks`,
  );
  const hits = user.byRole("list", "Results").getByRole("listitem");
  await user.visit(`data/${namespace}/chunks/search?in=title&facet=article&q=setup`);
  await user.expectText("24 documents match");
  await user.expectText("and 2 more values");
  await expect(hits.first().locator("mark")).toHaveText("setup");
  await user.byRole("combobox", "One result for each").selectOption("article");
  await user.expectText("12 groups match");
  await user.byRole("combobox", "Sort by").selectOption("article, ascending");
  await expect(hits.first()).toContainText("article: 5");

  await user.visit(`data/${namespace}/chunks/search?in=title&show=article&sort=title`);
  await user.press("Similar to c10");
  await user.byRole("combobox", "Minimum similarity").selectOption("0.9");
  await page.reload();
  await user.expectText("3 documents match");
  await expect(hits.first()).toContainText(/Similarity 1.*article: 5/);
  expect(await user.axeViolations()).toEqual([]);
  await user.press("Stop ranking by similarity to c10");
  await user.expectText("24 documents match");
});
