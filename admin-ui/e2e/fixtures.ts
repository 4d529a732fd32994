import { test as base, expect } from "@playwright/test";
import { Cluster, python } from "./cluster";
import { User } from "./user";

export const LINK = process.env.CONSOLE_LINK ?? "";

interface Fixtures {
  cluster: Cluster;
  user: User;
  /** A new namespace. */
  namespace: string;
  /** Where the browser may send requests. */
  origins: string[];
  /** Problems that fail any test: a request to another host, a CSP violation, or an uncaught error. */
  pageErrors: string[];
}

export const test = base.extend<Fixtures>({
  cluster: ({}, use) => use(new Cluster(process.env.CONSOLE_DATA ?? "", Number(new URL(LINK).port))),
  user: ({ page, cluster }, use) => use(new User(page, cluster.endpoint())),
  namespace: async ({ cluster }, use) => {
    const name = `shop_${crypto.randomUUID().slice(0, 6)}`;
    await cluster.request("POST", "/namespaces", { name });
    await use(name);
  },
  origins: ({ cluster }, use) => use([cluster.endpoint()]),
  pageErrors: [
    async ({ context, origins }, use) => {
      const pageErrors: string[] = [];
      context.on("request", (request) => {
        if (!origins.includes(new URL(request.url()).origin)) pageErrors.push(`request: ${request.url()}`);
      });
      context.on("weberror", (error) => pageErrors.push(`error: ${error.error().stack ?? ""}`));
      context.on("console", (message) => {
        if (/Content.Security.Policy/.test(message.text())) pageErrors.push(`policy: ${message.text()}`);
      });
      // The event also fires for violations that a script catches, which the browser does not log.
      await context.addInitScript(() =>
        addEventListener("securitypolicyviolation", (event) =>
          console.error(`Content Security Policy: ${event.effectiveDirective}`),
        ),
      );
      await use(pageErrors);
      expect(pageErrors).toEqual([]);
    },
    { auto: true },
  ],
});

export const entity = (namespace: string, collection: string, key: string) =>
  `/namespaces/${namespace}/collections/${collection}/entities/${encodeURIComponent(key)}`;

/** Skips the test on a machine that cannot build themis-rocks. Elsewhere `./themis test` has installed it. */
export async function needEncryption(): Promise<void> {
  const obstacle = await python(
    "-c",
    `from importlib.util import find_spec
from tools import rocks
print(not find_spec("themis_rocks") and rocks.obstacle() or "", end="")`,
  );
  test.skip(obstacle !== "", `NOT TESTED: ${obstacle}`);
}
