/** Edits that are not saved yet. They outlive a look at another document, and a reload. */

import { kept } from "@/workspace/kept";
import type { Address, Version } from "./stored";

export interface Draft {
  /** What was there when the editing began. */
  base: Version;
  text: string;
}

const useDrafts = kept<Record<string, Draft | undefined>>("drafts", "window", {});
const idOf = ({ namespace, collection, key }: Address) => `${namespace}/${collection}/${key}`;

export const useDraft = (address: Address): Draft | undefined => useDrafts((drafts) => drafts[idOf(address)]);

export function setDraft(address: Address, draft: Draft | undefined): void {
  useDrafts.setState({ [idOf(address)]: draft });
}

/** A draft is saved. What was typed while it was on its way goes on from the new version. */
export function settle(address: Address, saved: Draft, base: Version): void {
  const text = useDrafts.getState()[idOf(address)]?.text ?? saved.text;
  setDraft(address, text === saved.text ? undefined : { base, text });
}

addEventListener("beforeunload", (event) => {
  if (Object.values(useDrafts.getState()).some(Boolean)) event.preventDefault();
});
