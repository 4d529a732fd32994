/**
 * A vitest fixture: `db` is a database with an empty namespace, which is dropped after the test.
 *
 * ```ts
 * // vitest.config.ts
 * export default { test: { globalSetup: ["themis-js/vitest"] } };
 *
 * // users.test.ts
 * import { test as base, expect } from "vitest";
 * import { fixtures, type Fixtures } from "themis-js/vitest";
 *
 * const test = base.extend<Fixtures>(fixtures);
 * test("starts empty", async ({ db }) => {
 *   expect(await db.collection("users").count()).toBe(0);
 * });
 * ```
 *
 * @module
 */

import { connect } from "./api/connect.js";
import type { Database } from "./api/database.js";
import { ConfigurationError, NamespaceNotFoundError } from "./base/errors.js";
import { newId } from "./base/ids.js";
import { LocalNode } from "./platform/local_node.js";

const VARIABLE = "THEMIS_TEST_ENDPOINT";

/** What `fixtures` adds to the context of a test. */
export interface Fixtures {
  /** A database with a namespace of its own. */
  db: Database;
}

/** The global setup: starts one node for the run, unless THEMIS_TEST_ENDPOINT names a server. Returns its teardown. */
export async function setup(): Promise<() => Promise<void>> {
  if ((process.env[VARIABLE] ?? "") !== "") {
    return () => Promise.resolve();
  }
  const node = await LocalNode.start();
  process.env[VARIABLE] = node.url;
  return () => {
    process.env[VARIABLE] = "";
    return node.stop();
  };
}

/** The argument of vitest's `test.extend`. */
export const fixtures: Record<"db", (context: object, use: (db: Database) => Promise<void>) => Promise<void>> = {
  // Vitest reads a fixture's dependencies from the pattern of its first parameter.
  db: async ({}, use) => {
    const url = process.env[VARIABLE] ?? "";
    if (url === "") {
      throw new ConfigurationError(
        `no test server: add "themis-js/vitest" to vitest's globalSetup, or set ${VARIABLE}`,
      );
    }
    const server = connect(url);
    const db = server.withOptions({ namespace: `test-${newId()}` });
    try {
      await server.admin.createNamespace(db.namespace);
      await use(db).finally(() => drop(db));
    } finally {
      await server.close();
    }
  },
};

async function drop(db: Database): Promise<void> {
  try {
    await db.admin.dropNamespace(db.namespace, { force: true });
  } catch (error) {
    // The test may have dropped it.
    if (!(error instanceof NamespaceNotFoundError)) {
      throw error;
    }
  }
}
