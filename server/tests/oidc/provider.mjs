// A real OpenID Connect provider on the loopback address. `python -m server.tests.oidc` installs its packages.
//
//   node provider.mjs [--port N] [--redirect-uri URL]... [--keys JWKS_FILE] [--cert FILE --key FILE]
//
// It prints its issuer URL when it listens, and then the path of each request. Its login page has a field "User" and a
// button "Sign in". The client `console` logs people in with PKCE; `job` gets access tokens for the audience `themis`
// with its secret, and is in the group `clerks`.

import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";
import Provider from "oidc-provider";

const GROUPS = { ann: ["analysts"], dana: ["dba"] };
const LOGIN_PAGE = `<!doctype html><html lang="en"><title>Sign in</title>
<form method="post"><label>User <input name="user"></label><button>Sign in</button></form>`;

const { values } = parseArgs({
  options: {
    port: { type: "string", default: "0" },
    "redirect-uri": { type: "string", multiple: true, default: ["http://127.0.0.1/console/"] },
    keys: { type: "string" },
    cert: { type: "string" },
    key: { type: "string" },
  },
});

const server = values.cert
  ? https.createServer({ cert: readFileSync(values.cert), key: readFileSync(values.key) })
  : http.createServer();
await once(server.listen(Number(values.port), "127.0.0.1"), "listening");
const issuer = `${values.cert ? "https" : "http"}://127.0.0.1:${server.address().port}`;
const newKey = () => generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });

const provider = new Provider(issuer, {
  jwks: values.keys ? JSON.parse(readFileSync(values.keys, "utf8")) : { keys: [newKey()] },
  cookies: { keys: ["cookie-key-of-the-tests"] },
  clients: [
    { client_id: "console", token_endpoint_auth_method: "none", redirect_uris: values["redirect-uri"] },
    { client_id: "job", client_secret: "secret-of-the-job", grant_types: ["client_credentials"], response_types: [] },
  ],
  claims: { openid: ["sub"], profile: ["preferred_username", "groups"] },
  conformIdTokenClaims: false,
  findAccount: (_, name) => ({
    accountId: name,
    claims: () => ({ sub: name, preferred_username: name, groups: GROUPS[name] ?? [] }),
  }),
  extraTokenClaims: (_, token) => ({ preferred_username: token.clientId, groups: ["clerks"] }),
  features: {
    devInteractions: { enabled: false }, // its pages load fonts from the internet
    clientCredentials: { enabled: true },
    resourceIndicators: {
      defaultResource: (_, client) => (client.clientId === "job" ? "urn:themis" : undefined),
      getResourceServerInfo: () => ({
        scope: "",
        audience: "themis",
        accessTokenFormat: "jwt",
        jwt: { sign: { alg: "RS256" } },
      }),
    },
  },
});

async function interact(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  if (request.method === "GET") {
    response.writeHead(200, { "Content-Type": "text/html" }).end(LOGIN_PAGE);
    return;
  }
  const accountId = new URLSearchParams(await text(request)).get("user");
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  await provider.interactionFinished(request, response, result);
}

provider.on("server_error", (_, error) => console.error(error));
const serve = provider.callback();
server.on("request", (request, response) => {
  console.log(request.url.split("?")[0]);
  (request.url.startsWith("/interaction/") ? interact : serve)(request, response);
});
console.log(issuer);
