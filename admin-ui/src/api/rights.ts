/** What the console offers to a caller. The node decides what is allowed. */

import { useMemo } from "react";
import { type Caller, useSession } from "./session";

export const ALL = "*";

const INCLUDED = {
  reader: ["reader", "writer", "admin"],
  writer: ["writer", "admin"],
  admin: ["admin"],
};

const PREDEFINED = [...INCLUDED.reader, "operator"];

/**
 * Without a namespace, each function asks about any. A custom role may `read` and `edit` as far as the node lets it,
 * but gives neither `readAll`, which plans, sizes and samples need, nor `write`, for imports and new collections.
 */
export function rightsOf(caller: Caller | undefined) {
  const { mode, user, grants = [], credential } = caller ?? {};
  // In the mode observe a user gets what `enforced` would give, so that the console adds nothing to the refusals.
  const everything = mode === "open" || (mode === "observe" && !user);
  const holds =
    (minimum: keyof typeof INCLUDED, orCustom = false) =>
    (namespace?: string) =>
      everything ||
      grants.some(
        ({ role, act_as, namespace: where }) =>
          !act_as &&
          (INCLUDED[minimum].includes(role) || (orCustom && !PREDEFINED.includes(role))) &&
          [ALL, namespace ?? where].includes(where),
      );
  const manageCluster = holds("admin")(ALL);
  const monitor = manageCluster || grants.some(({ role }) => role === "operator");
  const isLocal = user !== undefined && !user.startsWith("oidc:");
  return {
    read: holds("reader", true),
    readAll: holds("reader"),
    edit: holds("writer", !credential?.read_only),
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
