/** The queries run in this browser, the latest first. */

import { persistedStore } from "./persistedStore";
import { isSame, type QueryDraft } from "./tabs";

export interface Entry extends QueryDraft {
  at: number;
  outcome: string;
}

const ENTRIES_MAX = 200;
// The tabs need room in the same storage.
const CHARACTERS_MAX = 1_000_000;

export const useHistory = persistedStore<{ entries: Entry[] }>("history", "browser", { entries: [] });

export function remember({ namespace, query, typed }: QueryDraft, outcome: string): void {
  const entry = { namespace, query, typed, outcome, at: Date.now() };
  const all = [entry, ...useHistory.getState().entries.filter((old) => !isSame(old, entry))];
  let room = CHARACTERS_MAX;
  const entries = all.slice(0, ENTRIES_MAX).filter((one) => {
    const size = JSON.stringify(one).length;
    if (size > room) return false;
    room -= size;
    return true;
  });
  useHistory.setState({ entries });
}

export function isInHistory(submitted: QueryDraft): boolean {
  return useHistory.getState().entries.some((entry) => isSame(entry, submitted));
}
