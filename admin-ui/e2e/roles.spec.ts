/** Custom roles, from their definition to what their holder sees. */

import { expect } from "@playwright/test";
import { entity } from "./fixtures";
import { enter, logOut, PASSWORD, test } from "./secured";

const role = (where: string) =>
  JSON.stringify({ collections: { notes: { allow: ["read", "update"], where, hide: ["email"] } } });

test("an admin defines and grants a role, and its holder sees only what it shows", async ({
  user,
  cluster,
  namespace,
  refusals,
}) => {
  await cluster.request("PUT", entity(namespace, "items", "lamp"), { price: 30 });
  await cluster.request("PUT", entity(namespace, "notes", "ours"), { tenant: "acme", email: "a@example.org" });
  await cluster.request("PUT", entity(namespace, "notes", "theirs"), { tenant: "brio" });
  await cluster.request("POST", "/access/users", { name: "ann", password: PASSWORD });
  await enter(user, "root", "access/users");
  await user.press("Attributes of ann");
  await user.write("Attributes", '{"tenant": "acme"}');
  await user.confirm("Set");

  await user.press("Roles", "tab");
  await user.choose("Namespace", namespace);
  await user.press("New role");
  await user.fill("Name", "member");
  await user.write("Definition", role("doc.tenant = @auth.tenant"));
  await user.press("Save");
  await user.expectText(/line 1, column/);
  await user.write("Definition", role("doc.tenant == @auth.tenant"));
  await user.confirm("Save");
  await expect(user.byRole("note").filter({ hasText: "member:" })).toContainText("index");

  await user.press("Grants", "tab");
  await user.press("New grant");
  await user.fill("User", "ann");
  await user.choose("Namespace", namespace);
  await user.choose("Role", "member");
  await user.confirm("Grant");
  await user.expectText(`ann is member in ${namespace}.`);

  await user.press("Roles", "tab");
  await user.choose("Namespace", namespace);
  await user.choose("User", "ann");
  await user.expectText("Absent for this user: items.");
  expect(await user.axeViolations()).toEqual([]);
  await user.press("View notes as ann");
  await expect(user.rows("Documents")).toHaveText(["oursacme"]);
  await user.press("Close");
  await logOut(user);

  await enter(user, "ann", `query/${namespace}`);
  refusals.length = 0;
  await user.visit(`data/${namespace}`);
  await expect(user.rows("Collections")).toHaveText([/^notesdocument1withheld/]);
  await user.visit(`data/${namespace}/notes/documents/ours`);
  await expect(user.rows("Documents")).toHaveCount(1);
  for (const section of ["Search", "Indexes", "Schema"]) await user.press(section, "tab");
  await user.visit(`query/${namespace}`);
  await user.run("FOR n IN notes RETURN [n.tenant, n.email]");
  await expect(user.cells("Rows")).toContainText(["acme"]);
  await expect(user.page.getByText("a@example.org")).toHaveCount(0);
  await expect(user.byRole("button", "Explain")).toBeDisabled();
  expect(refusals).toEqual([]);
});
