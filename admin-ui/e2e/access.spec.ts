import { expect } from "@playwright/test";
import { entity, LINK, test } from "./fixtures";
import { SCENES } from "./scenes";

const WITH_DRAWING = ["graph", "map", "chart", "series"];
const DRAWING = "main :is(.recharts-wrapper, svg[aria-label][style*=grab])";

for (const [name, scene] of Object.entries(SCENES)) {
  test(`${name}: accessible in both themes, and fits a laptop and a phone`, async ({ user, page, cluster }) => {
    await page.setViewportSize({ width: 1366, height: 768 });
    await scene(user, cluster);
    if (WITH_DRAWING.includes(name)) await expect(page.locator(DRAWING).first()).toBeInViewport({ ratio: 0.99 });
    expect(await user.axeViolations()).toEqual([]);
    await page.setViewportSize({ width: 320, height: 800 });
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
  });
}

test("an open cluster needs no login, and says that it is open", async ({ user, page }) => {
  await page.goto(LINK);
  await user.press("No access control", "link");
  await user.expectText("This cluster is open.");
  await user.press("Switch to enforced");
  await user.expectText("First create a user, and make it an admin of all namespaces.");
});

test("the checks detect planted faults: an accessibility violation, an inline script, a request to another node", async ({
  user,
  page,
  cluster,
  pageErrors,
}) => {
  await user.visit("nowhere");
  await user.expectText("There is no such page.");
  await page.evaluate(() =>
    document
      .querySelector("main")
      ?.append(
        document.createElement("button"),
        Object.assign(document.createElement("script"), { text: "document.title = 'ran'" }),
      ),
  );
  expect((await user.axeViolations()).join()).toContain("button-name");
  await expect(page).toHaveTitle("No such page · ThemisDB");
  await page.goto(`${cluster.endpoint(2)}/version`);
  await page.close();
  expect(new Set(pageErrors.splice(0).map((offence) => offence.split(":")[0]))).toEqual(new Set(["policy", "request"]));
});

test("by keyboard alone: query, read, edit, and look at the cluster", async ({ user, page, cluster, namespace }) => {
  const { keyboard } = page;
  const activate = async (...target: Parameters<typeof user.byRole>) => {
    await user.reach(user.byRole(...target));
    await keyboard.press("Enter");
  };
  const goTo = async (name: string) => {
    await keyboard.press("Control+k");
    await expect(user.byRole("combobox", "Go to")).toBeFocused();
    await keyboard.type(name);
    await expect(user.byRole("option")).toHaveCount(1);
    await keyboard.press("Enter");
  };
  await cluster.request("PUT", entity(namespace, "users", "ann"), { age: 30 });
  await page.goto(LINK);
  await expect(user.editor("AQL query")).toBeVisible();

  await user.reach(user.byRole("textbox", "AQL query"));
  await keyboard.type("RETURN 6 * 7");
  await keyboard.press("Control+Enter");
  await expect(user.cells("Rows")).toHaveText(["1", "42"]);
  await keyboard.press("Control+m");
  await user.reach(user.byRole("button", "Run"));
  await keyboard.press("F6");
  await expect(user.byRole("region", "Results")).toBeFocused();
  await activate("button", "Show row 1");
  await expect(user.editor("Row 1")).toContainText("42");
  await activate("button", "Close");
  await expect(user.byRole("button", "Show row 1")).toBeFocused();

  await goTo(namespace);
  await activate("link", "users");
  await activate("link", "ann");
  await expect(user.editor("Document")).toBeVisible();
  await user.reach(user.byRole("textbox", "Document"));
  await keyboard.press("Control+a");
  await keyboard.press("Delete");
  await keyboard.type('{"age": 31}');
  await activate("button", "Save");
  await user.expectText("The document is saved.");
  expect(await cluster.request("GET", entity(namespace, "users", "ann"))).toBe('{"age":31}');

  await goTo("topol");
  await activate("button", "Transfer leader of shard_001");
  await expect(user.byRole("dialog", "Transfer the leader of shard_001")).toBeVisible();
  await keyboard.press("Control+k");
  await expect(user.byRole("combobox", "Go to"), "not above another dialog").toBeHidden();
  await activate("button", "Transfer");
  await user.expectText(/node-\d leads shard_001/);

  await goTo("metri");
  await user.reach(user.byRole("checkbox", "As tables"));
  await keyboard.press("Space");
  await expect(user.byRole("table", "Requests a second").getByRole("columnheader")).toHaveText([
    "Time",
    "node-1",
    "node-2",
    "node-3",
  ]);
});
