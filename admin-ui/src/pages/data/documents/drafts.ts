/** Unsaved edits, which survive navigation and reloads. */

import { useSession } from "@/api/session";
import { persistedStore } from "@/ui/persistedStore";
import type { Address, Version } from "./stored";

export interface Draft {
  /** The version that the edit began from. */
  base: Version;
  text: string;
}

const useDrafts = persistedStore<Record<string, Draft | undefined>>("drafts", "window", {});
const idOf = ({ namespace, collection, key }: Address) => `${namespace}/${collection}/${key}`;

export const useDraft = (address: Address): Draft | undefined => useDrafts((drafts) => drafts[idOf(address)]);

export function setDraft(address: Address, draft: Draft | undefined): void {
  useDrafts.setState({ [idOf(address)]: draft });
}

/** After a save, rebases what was typed meanwhile onto the new version. */
export function settle(address: Address, saved: Draft, base: Version): void {
  const text = useDrafts.getState()[idOf(address)]?.text ?? saved.text;
  setDraft(address, text === saved.text ? undefined : { base, text });
}

addEventListener("beforeunload", (event) => {
  // Switching users must not be blocked; the drafts remain in storage.
  if (useSession.getState().phase === "leaving") return;
  if (Object.values(useDrafts.getState()).some(Boolean)) event.preventDefault();
});
