/** What was asked in this browser, the latest first. */

import { kept } from "./kept";
import { isSame, type Question } from "./tabs";

export interface Entry extends Question {
  at: number;
  outcome: string;
}

const ENTRIES_MAX = 200;
// The tabs need room in the same storage.
const CHARACTERS_MAX = 1_000_000;

export const useHistory = kept<{ entries: Entry[] }>("history", "browser", { entries: [] });

export function remember({ namespace, query, typed }: Question, outcome: string): void {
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

export function isRemembered(question: Question): boolean {
  return useHistory.getState().entries.some((entry) => isSame(entry, question));
}
