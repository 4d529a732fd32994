/** The open query tabs. Opening a query never overwrites one. */

import type { Api } from "@/api/call";
import { isSame, isSql, type QueryDraft } from "@/languages/draft";
import { go, segmentsOf } from "@/ui/route";
import { persistedStore } from "@/ui/persistedStore";

export interface Tab extends QueryDraft {
  id: string;
  title: string;
  view: Api["QueryView"] | "plan";
  /** The saved query that it was opened from or saved as, in the version of that time. */
  saved?: { namespace: string; name: string; version?: number };
}

const useOpen = persistedStore<{ tabs: Tab[] }>("tabs", "browser", { tabs: [] });
const useActive = persistedStore("place", "window", { id: "" });

const activeAmong = (tabs: Tab[], id: string) => tabs.find((tab) => tab.id === id) ?? tabs.at(-1);

export function useTabs(): { tabs: Tab[]; active: Tab | undefined } {
  const { tabs } = useOpen();
  const { id } = useActive();
  return { tabs, active: activeAmong(tabs, id) };
}

export const activeTab = (): Tab | undefined => activeAmong(useOpen.getState().tabs, useActive.getState().id);

export function activate(id: string): void {
  useActive.setState({ id });
}

/** Opens a query in a new tab, or activates the tab that already has it. Empty tabs are closed. */
export function openTab(wanted: Partial<Omit<Tab, "id">> & { namespace: string }): Tab {
  const tabs = useOpen.getState().tabs.filter(({ query }) => query !== "");
  let number = 1;
  while (tabs.some(({ title }) => title === `Query ${number}`)) number++;
  const fresh: Tab = {
    title: `Query ${number}`,
    query: "",
    typed: {},
    view: "table",
    ...wanted,
    id: crypto.randomUUID(),
  };
  const same = tabs.find((open) => isSame(open, fresh));
  const tab = same ? { ...same, ...(fresh.saved && { saved: fresh.saved, title: fresh.title }) } : fresh;
  useOpen.setState({ tabs: same ? tabs.map((open) => (open === same ? tab : open)) : [...tabs, tab] });
  activate(tab.id);
  if (segmentsOf(location.hash)[0] !== "query") go("query");
  return tab;
}

/** Activates a tab in SQL: the active one, the last one, or else a new one. */
export function showSqlTab(namespace: string): void {
  const tab = [...useOpen.getState().tabs, activeTab()].findLast(isSql);
  activate((tab ?? openTab({ namespace, language: "sql" })).id);
}

export function changeTab(id: string, change: Partial<Tab>): void {
  useOpen.setState(({ tabs }) => ({ tabs: tabs.map((tab) => (tab.id === id ? { ...tab, ...change } : tab)) }));
}

/** Gives the tabs of a saved query its new title. Those that had its last version still have the current text. */
export function followRename(namespace: string, before: Api["SavedQuery"], after: Api["SavedQuery"]): void {
  for (const { id, saved } of useOpen.getState().tabs) {
    if (saved?.namespace !== namespace || saved.name !== after.name) continue;
    const version = saved.version === before.version ? after.version : saved.version;
    changeTab(id, { title: after.title, saved: { ...saved, version } });
  }
}

export function removeTab(id: string): void {
  useOpen.setState(({ tabs }) => ({ tabs: tabs.filter((tab) => tab.id !== id) }));
}
