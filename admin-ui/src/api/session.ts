/** Who uses this window. The token is in sessionStorage and never in a cookie, so no other site can make use of it. */

import { create } from "zustand";
import type { components } from "./spec";

export type Caller = components["schemas"]["Caller"];

interface Session {
  token?: string;
  /** Absent until the node has named one. A page serves one user: for another it is loaded again. */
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
