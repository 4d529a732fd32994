// Serves the user directory:
//
//   npm install themis-js hono @hono/node-server zod
//   THEMIS_URL=http://127.0.0.1:8080 PORT=3000 node server.mjs
//   curl 127.0.0.1:3000/users --json '{"name": "Ida", "email": "ida@example.com", "age": 30}'

import { serve } from "@hono/node-server";
import { connect } from "themis-js";
import { createApp } from "./app.mjs";

const db = connect({ namespace: process.env.NAMESPACE ?? "directory" });
const app = await createApp(db);
const server = serve(
  { fetch: app.fetch, hostname: "127.0.0.1", port: Number(process.env.PORT ?? 3000) },
  ({ port }) => {
    console.log(`listening on http://127.0.0.1:${port}`);
  },
);
process.once("SIGTERM", () => server.close(() => db.close()));
