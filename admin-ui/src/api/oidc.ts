/** Single sign-on: the authorization code flow with PKCE. The node exchanges the code, so the page contacts no other host. */

import { type Api, call } from "./call";
import { logInWithToken } from "./login";
import { useSession } from "./session";

interface Attempt {
  state: string;
  verifier: string;
  nonce: string;
  issuer: string;
  hash: string;
}

const ATTEMPT = "themis.sign-on";
const FORCE_LOGIN_KEY = "themis.signed-off";
/** Google does not support `prompt=login`. */
const GOOGLE = "https://accounts.google.com";

const redirectUri = () => new URL("./", location.href).href;
const random = () => base64url(crypto.getRandomValues(new Uint8Array(32)));

function base64url(bytes: Uint8Array): string {
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}

/** Reads the nonce of an ID token that the node has verified. */
function nonceOf(token: string): unknown {
  const payload = (token.split(".")[1] ?? "").replaceAll("-", "+").replaceAll("_", "/");
  return (JSON.parse(atob(payload)) as { nonce?: unknown }).nonce;
}

/** After a logout the provider must authenticate again, or its own session would let the next person in. */
export function signOff(): void {
  localStorage.setItem(FORCE_LOGIN_KEY, "true");
}

/** Redirects to the provider's login page. */
export async function signOn({ issuer, client_id, scope, authorization_endpoint = "" }: Api["OidcClient"]) {
  if (!/^https?:\/\//.test(authorization_endpoint)) throw new Error(`${issuer} names no login page.`);
  const attempt: Attempt = { state: random(), verifier: random(), nonce: random(), issuer, hash: location.hash };
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(attempt.verifier));
  const url = new URL(authorization_endpoint);
  const parameters = {
    response_type: "code",
    client_id,
    scope,
    redirect_uri: redirectUri(),
    state: attempt.state,
    nonce: attempt.nonce,
    code_challenge: base64url(new Uint8Array(digest)),
    code_challenge_method: "S256",
    ...(localStorage.getItem(FORCE_LOGIN_KEY) && { prompt: issuer === GOOGLE ? "select_account" : "login" }),
  };
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
  sessionStorage.setItem(ATTEMPT, JSON.stringify(attempt));
  useSession.setState({ phase: "leaving" });
  location.assign(url);
}

async function redeem(callback: URLSearchParams, attempt: Attempt | null): Promise<void> {
  if (attempt?.state !== callback.get("state") || (callback.get("iss") ?? attempt.issuer) !== attempt.issuer)
    throw new Error("This sign-on was not started in this window. Try again.");
  const code = callback.get("code");
  if (!code)
    throw new Error(`The provider refused: ${callback.get("error_description") ?? callback.get("error") ?? ""}`);
  const body = { code, code_verifier: attempt.verifier, redirect_uri: redirectUri() };
  const { token } = await call("post", "/access/login/oidc", { body, token: null });
  if (nonceOf(token) !== attempt.nonce) throw new Error("The provider's token lacks the nonce of this sign-on.");
  await logInWithToken(token);
  localStorage.removeItem(FORCE_LOGIN_KEY);
}

/** Completes a sign-on, if the provider has sent the browser here. The login page shows a failure. */
export async function finishSignOn(): Promise<void> {
  const callback = new URLSearchParams(location.search);
  if (!callback.has("code") && !callback.has("error")) return;
  const attempt = JSON.parse(sessionStorage.getItem(ATTEMPT) ?? "null") as Attempt | null;
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, "", location.pathname + (attempt?.hash ?? ""));
  try {
    await redeem(callback, attempt);
  } catch (error) {
    if (!useSession.getState().token) useSession.setState({ failure: error as Error });
  }
}
