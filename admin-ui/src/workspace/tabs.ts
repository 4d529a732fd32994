/** The open query tabs. Opening a query never overwrites one. */

import type { Api } from "@/api/call";
import { go } from "@/ui/route";
import { persistedStore } from "./persistedStore";

export interface QueryDraft {
  namespace: string;
  query: string;
  /** What was typed for each bind parameter. */
  typed: Record<string, string>;
}

export interface Tab extends QueryDraft {
  id: string;
  title: string;
  view: Api["QueryView"] | "plan";
}

const useOpen = persistedStore<{ tabs: Tab[] }>("tabs", "browser", { tabs: [] });
const useActive = persistedStore("place", "window", { id: "" });

export function useTabs(): { tabs: Tab[]; active: Tab | undefined } {
  const { tabs } = useOpen();
  const { id } = useActive();
  return { tabs, active: tabs.find((tab) => tab.id === id) ?? tabs.at(-1) };
}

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
  const tab = tabs.find((open) => isSame(open, fresh)) ?? fresh;
  useOpen.setState({ tabs: tab === fresh ? [...tabs, tab] : tabs });
  activate(tab.id);
  go("query");
  return tab;
}

export function changeTab(id: string, change: Partial<Tab>): void {
  useOpen.setState(({ tabs }) => ({ tabs: tabs.map((tab) => (tab.id === id ? { ...tab, ...change } : tab)) }));
}

export function removeTab(id: string): void {
  useOpen.setState(({ tabs }) => ({ tabs: tabs.filter((tab) => tab.id !== id) }));
}

export function isSame(a: QueryDraft, b: QueryDraft): boolean {
  return a.namespace === b.namespace && a.query === b.query && JSON.stringify(a.typed) === JSON.stringify(b.typed);
}
