/** Logging in and out. Browser windows share the token with windows that have none. */

import { queryOptions } from "@tanstack/react-query";
import { cache, POLL_MS, refresh } from "./cache";
import { type Api, call } from "./call";
import { orNull } from "./errors";
import { type Caller, lock, setToken, useSession } from "./session";

type Message = { kind: "wanted" } | { kind: "offered" | "ended"; token: string };

const LAST_USER = "themis.user";
const windows = new BroadcastChannel("themis.session");
const broadcast = (message: Message) => windows.postMessage(message);

/** Polled, so that the pages follow a change of the grants, and notice the end of the session. */
export const callerQuery = queryOptions({
  queryKey: ["caller"],
  queryFn: async () => {
    const { token } = useSession.getState();
    const caller = await call("get", "/access/caller", {});
    // A cluster that does not enforce access treats an expired token as no token.
    if (token && !caller.user) lock(token);
    else if (token === useSession.getState().token) identify(caller);
    return caller;
  },
  refetchInterval: POLL_MS,
});

export const methodsQuery = queryOptions({
  queryKey: ["login"],
  queryFn: () => call("get", "/access/login", { token: null }),
});

function forgetAddress(): void {
  history.replaceState(null, "", location.pathname);
}

/** Reloads the page, which clears the user's data from memory. */
function restart(): void {
  useSession.setState({ phase: "leaving" });
  location.reload();
}

function identify(caller: Caller): void {
  const { caller: before, phase } = useSession.getState();
  if (phase === "leaving") return;
  const last = sessionStorage.getItem(LAST_USER);
  sessionStorage.setItem(LAST_USER, caller.user ?? "");
  // The URL may contain document keys and filters.
  if (last && last !== caller.user) forgetAddress();
  if (before && before.user !== caller.user) {
    restart();
    return;
  }
  if (JSON.stringify(before) === JSON.stringify(caller)) return;
  useSession.setState({ caller });
  if (before)
    for (const key of ["namespaces", "collections", "saved"]) void cache.invalidateQueries({ queryKey: [key] });
}

async function adopt(token: string): Promise<void> {
  const caller = await call("get", "/access/caller", { token });
  if (!caller.user) throw new Error("The token is unknown, expired or revoked.");
  setToken(token);
  identify(caller);
  if (useSession.getState().phase === "leaving") return;
  useSession.setState({ phase: "active", failure: undefined });
  refresh();
}

export async function logInWithToken(token: string): Promise<void> {
  if (!/^[!-~]+$/.test(token)) throw new Error("This is not a token: it has spaces or characters beyond ASCII.");
  await adopt(token);
  broadcast({ kind: "offered", token });
}

/** With `new_password` it also changes the password, which ends the user's other sessions. */
export async function logIn(body: Api["Login"]): Promise<void> {
  await logInWithToken((await call("post", "/access/login", { body, token: null })).token);
}

/** Revokes the token if it is a session. API tokens and those of an OIDC provider stay valid. */
export async function revokeSession(): Promise<void> {
  const { token, caller } = useSession.getState();
  if (caller?.credential?.kind === "session")
    await orNull(call("post", "/access/logout", { token }), "unauthenticated");
}

function leave(): void {
  setToken(undefined);
  forgetAddress();
  restart();
}

/** Makes all windows forget the token. */
export function logOut(): void {
  const { token } = useSession.getState();
  if (token) broadcast({ kind: "ended", token });
  leave();
}

function receive(message: Message): void {
  const { token, phase, caller } = useSession.getState();
  if (message.kind === "wanted") {
    if (token && phase === "active") broadcast({ kind: "offered", token });
  } else if (message.token === token) {
    if (message.kind === "ended") leave();
  } else if (message.kind === "offered" && (phase === "locked" || !(token ?? caller))) {
    // If it is not valid either, the login form stays.
    adopt(message.token).catch(console.warn);
  }
}

/** Identifies the user of this window. The app shell reports a failure and retries. */
export async function start(): Promise<void> {
  windows.addEventListener("message", ({ data }: MessageEvent<Message>) => receive(data));
  useSession.subscribe(({ phase }, before) => {
    if (phase === "locked" && before.phase !== "locked") broadcast({ kind: "wanted" });
  });
  const { token, failure } = useSession.getState();
  useSession.setState({ phase: failure ? "locked" : "active" });
  if (failure) return;
  if (!token) broadcast({ kind: "wanted" });
  await Promise.allSettled([cache.query(callerQuery)]);
}
