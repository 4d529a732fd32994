/** The session of this window. The token is in sessionStorage and never in a cookie, which prevents CSRF. */

import { create } from "zustand";
import type { components } from "./spec";

export type Caller = components["schemas"]["Caller"];

interface Session {
  token?: string;
  /** Undefined until the node has identified the caller. The page reloads when the user changes. */
  caller?: Caller;
  /** Nothing is sent unless it is `active`. `locked` waits for a login, and `leaving` for the next page. */
  phase: "starting" | "active" | "locked" | "leaving";
  /** Why single sign-on has failed. */
  failure?: Error;
}

const TOKEN = "themis.token";

export const useSession = create<Session>(() => ({
  token: sessionStorage.getItem(TOKEN) ?? undefined,
  phase: "starting",
}));

export function setToken(token: string | undefined): void {
  if (token) sessionStorage.setItem(TOKEN, token);
  else sessionStorage.removeItem(TOKEN);
  useSession.setState({ token });
}

/** Asks for a login, unless the refused token has been replaced meanwhile. */
export function lock(refused: string | undefined): void {
  const { token, phase } = useSession.getState();
  if (phase !== "active" || token !== refused) return;
  sessionStorage.removeItem(TOKEN);
  useSession.setState({ phase: "locked" });
}
