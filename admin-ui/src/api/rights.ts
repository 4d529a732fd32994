/** What the console offers to a caller. The node decides what is allowed. */

import { useMemo } from "react";
import { type Caller, useSession } from "./session";

export const ALL = "*";

const INCLUDED = {
  reader: ["reader", "writer", "admin"],
  writer: ["writer", "admin"],
  admin: ["admin"],
};

/** Without a namespace, `read`, `write` and `manage` ask whether the role is held in any. */
export function rightsOf(caller: Caller | undefined) {
  const { mode, user, grants = [], credential } = caller ?? {};
  // In the mode observe a user gets what `enforced` would give, so that the console adds nothing to the refusals.
  const everything = mode === "open" || (mode === "observe" && !user);
  const holds = (minimum: keyof typeof INCLUDED) => (namespace?: string) =>
    everything ||
    grants.some(
      (grant) =>
        INCLUDED[minimum].includes(grant.role) && [ALL, namespace ?? grant.namespace].includes(grant.namespace),
    );
  const manageCluster = holds("admin")(ALL);
  const monitor = manageCluster || grants.some(({ role }) => role === "operator");
  const isLocal = user !== undefined && !user.startsWith("oidc:");
  return {
    read: holds("reader"),
    write: holds("writer"),
    manage: holds("admin"),
    manageCluster,
    monitor,
    operate: everything || (monitor && !credential?.read_only),
    ownTokens: isLocal && !credential?.read_only && !credential?.namespaces,
  };
}

export type Rights = ReturnType<typeof rightsOf>;

export const useCaller = (): Caller | undefined => useSession(({ caller }) => caller);

export function useRights(): Rights {
  const caller = useCaller();
  return useMemo(() => rightsOf(caller), [caller]);
}

export const currentRights = (): Rights => rightsOf(useSession.getState().caller);
