// A real node for tests: THEMIS_ENDPOINT, or a temporary one.

import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:net";
import { fileURLToPath } from "node:url";
import { LocalNode } from "../dist/esm/testing.js";

/** The server executable: THEMIS_SERVER, or the one in this repository. */
export const serverProgram =
  process.env.THEMIS_SERVER ?? fileURLToPath(new URL("../../../.venv/bin/themis-server", import.meta.url));

/** Why no node can be started; false if one can. */
export const noProgram = existsSync(serverProgram) ? false : "no themis-server";

/** Why there is no server to test against; false if there is. */
export const noServer = process.env.THEMIS_ENDPOINT === undefined ? noProgram : false;

/** An unused port. */
export async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  server.close();
  await once(server, "close");
  return port;
}

/** Start a node; `stop` ends it. */
export async function startNode({ corsOrigins = [], isDedicated = false } = {}) {
  if (process.env.THEMIS_ENDPOINT !== undefined && !isDedicated) {
    return { endpoint: process.env.THEMIS_ENDPOINT, stop: async () => {} };
  }
  process.env.THEMIS_SERVER = serverProgram;
  const cors = corsOrigins.length === 0 ? {} : { "http.cors_origins": corsOrigins.join(",") };
  const node = await LocalNode.start({ "shards.count": 8, ...cors });
  return { endpoint: node.url, stop: () => node.stop() };
}
