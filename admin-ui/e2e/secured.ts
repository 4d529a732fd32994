/** A node that enforces access, as after its first start, with an OpenID Connect provider beside it. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect } from "@playwright/test";
import { Cluster, python } from "./cluster";
import { entity, test as base } from "./fixtures";
import type { User } from "./user";

export const PASSWORD = "correct horse";

const GRANTS = {
  root: "admin?namespace=*",
  ops: "operator",
  boss: "admin?namespace=shop",
  wendy: "writer?namespace=shop",
  rita: "reader?namespace=shop",
};

interface Secured {
  cluster: Cluster;
  issuer: string;
  /** The one-time password of the user admin. */
  oneTimePassword: string;
}

export async function tokenOf(cluster: Cluster, body: object): Promise<string> {
  return (JSON.parse(await cluster.request("POST", "/access/tokens", body)) as { token: string }).token;
}

async function seed(cluster: Cluster): Promise<void> {
  for (const name of ["shop", "payroll"]) await cluster.request("POST", "/namespaces", { name });
  await cluster.request("PUT", entity("shop", "items", "lamp"), { price: 30 });
  await cluster.request("POST", "/namespaces/shop/collections/items/indexes", { fields: ["price"] });
  await cluster.request("PUT", "/namespaces/shop/queries/all", { title: "All", query: "FOR i IN items RETURN i" });
  for (const [name, grant] of Object.entries(GRANTS)) {
    await cluster.request("POST", "/access/users", { name, password: PASSWORD });
    await cluster.request("PUT", `/access/users/${name}/grants/${grant}`);
  }
  cluster.token = await tokenOf(cluster, { user: "root", description: "deployment" });
}

export const test = base.extend<{ refusals: string[] }, { secured: Secured }>({
  secured: [
    async ({}, use) => {
      const cluster = await Cluster.planned();
      const program = (await python("-m", "server.tests.oidc")).trim().split("\n").at(-1) ?? "";
      const provider = spawn("node", [program, "--redirect-uri", `${cluster.endpoint()}/console/`]);
      try {
        const [issuer] = (await once(createInterface(provider.stdout), "line")) as [string];
        const oidc = { issuer, audience: "themis", client_id: "console", grants: "analysts=reader:shop" };
        const settings = Object.entries(oidc).flatMap(([name, value]) => ["--set", `oidc.${name}=${value}`]);
        await cluster.do("up", "--nodes", "1", "--shards", "2", "--port", String(cluster.port), ...settings);
        await seed(cluster);
        const home = join(cluster.data, "node-1");
        await python(".venv/bin/themis-server", "reset-admin", "--enforce", "--data", home);
        await use({ cluster, issuer, oneTimePassword: readFileSync(join(home, "first-login"), "utf8").trim() });
      } finally {
        provider.kill();
        await cluster.remove();
      }
    },
    { scope: "worker" },
  ],
  cluster: ({ secured }, use) => use(secured.cluster),
  origins: ({ secured }, use) => use([secured.cluster.endpoint(), secured.issuer]),
  /** The requests of the page that the node has refused. */
  refusals: async ({ context }, use) => {
    const refusals: string[] = [];
    context.on("response", (response) => {
      const { pathname } = new URL(response.url());
      // A foreign namespace looks absent.
      if ([401, 403].includes(response.status()) || pathname.includes("payroll"))
        refusals.push(`${response.status()} ${pathname}`);
    });
    await use(refusals);
  },
});

/** Logs in with the keyboard. */
export async function logIn(user: User, name: string, password = PASSWORD): Promise<void> {
  await user.fill("User", name);
  await user.page.keyboard.press("Tab");
  await user.page.keyboard.press("Control+a");
  await user.page.keyboard.type(password);
  await user.page.keyboard.press("Enter");
}

export async function enter(user: User, name: string, route: string): Promise<void> {
  await user.visit(route);
  await logIn(user, name);
  await expect(user.byRole("button", `Account of ${name}`)).toBeVisible();
}

export async function logOut(user: User): Promise<void> {
  await user.press(/^Account of /);
  await Promise.all([user.page.waitForEvent("load"), user.press("Log out")]);
}
