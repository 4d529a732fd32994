/** The Jobs page. */

import { expect } from "@playwright/test";
import { test } from "./fixtures";

test("a running job is canceled, and then listed as finished", async ({ user, cluster, namespace }) => {
  await cluster.request("POST", "/query/detached", { namespace, query: "RETURN SLEEP(60) + SLEEP(59)" });
  await user.visit("jobs");
  await user.choose("Kind", "query");
  const running = user.rows("Unfinished jobs").filter({ hasText: namespace });
  await expect(running.getByRole("button")).toHaveText(["Pause", "Cancel"]);
  expect(await user.axeViolations()).toEqual([]);
  await running.getByRole("button", { name: "Cancel" }).click();
  await user.expectText("Its writes are not rolled back.");
  await expect(user.byRole("dialog").getByRole("button")).toHaveText(["Go back", "Cancel the job"]);
  await user.confirm("Cancel the job");
  const finished = user.rows("Finished jobs").filter({ hasText: namespace });
  await expect(finished).toContainText("canceled");
  await finished.getByRole("link").click();
  await expect(user.rows("Detached queries")).toContainText("SLEEP(59)");
});
