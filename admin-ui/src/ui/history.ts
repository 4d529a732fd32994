/** The queries and the writes made in this browser, the latest first. Each write has an entry of its own. */

import { OutcomeUnknownError, problemOf } from "@/api/errors";
import { useSession } from "@/api/session";
import { isSame, type QueryDraft } from "@/languages/draft";
import { abbreviate } from "@/values/format";
import { persistedStore } from "./persistedStore";

/** A write, as the history of its namespace knows it. */
export interface Committed {
  namespace: string;
  id: string;
}

export interface Entry extends QueryDraft {
  at: number;
  outcome: string;
  /** Names a write that was not typed as a query. Its `query` may be empty. */
  title?: string;
  /** Set for a write; it is also the idempotency key of its query. */
  writeId?: string;
  /** Whether the outcome is still to come. While a window waits for it, that holds the lock named `writeId`. */
  isPending?: boolean;
  committed?: Committed;
}

export type Write = Partial<Pick<Entry, "title" | keyof QueryDraft>>;

/** Of reads, and as many of writes. */
const ENTRIES_MAX = 200;
// The tabs need room in the same storage.
const CHARACTERS_MAX = 1_000_000;
const WRITE_CHARACTERS_MAX = 100_000;
const NO_QUERY: QueryDraft = { namespace: "", query: "", typed: {} };

export const useHistory = persistedStore<{ entries: Entry[] }>("history", "browser", { entries: [] });

/** Stores entries. Writes get their room first, so that no read displaces one. */
function store(all: Entry[]): void {
  const [writes, reads] = [all.filter(({ writeId }) => writeId), all.filter(({ writeId }) => !writeId)];
  let room = CHARACTERS_MAX;
  const fitting = [...writes.slice(0, ENTRIES_MAX), ...reads.slice(0, ENTRIES_MAX)].filter((one) => {
    const size = JSON.stringify(one).length;
    if (size > room) return false;
    room -= size;
    return true;
  });
  useHistory.setState({ entries: fitting.sort((a, b) => b.at - a.at) });
}

const entries = () => useHistory.getState().entries;

/** Records a query that writes nothing, in place of its last run. */
export function remember({ namespace, language, query, typed }: QueryDraft, outcome: string): void {
  const entry = { namespace, language, query, typed, outcome, at: Date.now() };
  store([entry, ...entries().filter((old) => old.writeId ?? !isSame(old, entry))]);
}

export function isInHistory(submitted: QueryDraft): boolean {
  return entries().some((entry) => isSame(entry, submitted));
}

/** Records what is known of a write. */
export function noteWrite(writeId: string, write: Write, outcome: string, isPending = false): void {
  const { title, namespace, query, typed } = { ...NO_QUERY, ...write };
  const { at = Date.now(), committed } = entries().find((old) => old.writeId === writeId) ?? {};
  const draft = { namespace, query, typed };
  const isTooLarge = JSON.stringify(draft).length > WRITE_CHARACTERS_MAX;
  const what = isTooLarge ? { ...NO_QUERY, namespace, title: title ?? abbreviate(query) } : { ...draft, title };
  store([
    { ...what, at, outcome, writeId, isPending, committed },
    ...entries().filter((old) => old.writeId !== writeId),
  ]);
}

/** Records the id that the node gave a write, if it changed anything. An admin can then undo it. */
export function noteCommitted(writeId: string, namespace: string, id: string | null | undefined): void {
  if (id) store(entries().map((old) => (old.writeId === writeId ? { ...old, committed: { namespace, id } } : old)));
}

let running = 0;

/** Makes a write, and records it before it is sent. `act` gets the write's id, and returns the outcome in words. */
export async function recordWrite(write: Write, act: (writeId: string) => Promise<string>): Promise<string> {
  const writeId = crypto.randomUUID();
  return navigator.locks.request(writeId, async () => {
    noteWrite(writeId, write, "Running…", true);
    running++;
    try {
      const outcome = await act(writeId);
      noteWrite(writeId, write, outcome);
      return outcome;
    } catch (error) {
      const { message } = error as Error;
      if (error instanceof OutcomeUnknownError) noteWrite(writeId, write, "Outcome unknown", Boolean(write.query));
      else noteWrite(writeId, write, `${problemOf(error)?.title ?? "Failed"}: ${abbreviate(message, 160)}`);
      throw error;
    } finally {
      running--;
    }
  });
}

addEventListener("beforeunload", (event) => {
  if (running > 0 && useSession.getState().phase !== "leaving") event.preventDefault();
});
