import { create } from "zustand";
import { persist, type PersistStorage, type StorageValue } from "zustand/middleware";
import { useSession } from "@/api/session";
import { notify } from "./notices";

const PAUSE_MS = 1000;

/** Blocks writes after erasing; otherwise a query that ends on unload would store the history again. */
let isErased = false;

/** The suffix of the user's storage keys. Store names never contain an @. */
function suffix(): string {
  const user = useSession.getState().caller?.user;
  return user ? `@${user}` : "";
}

/** Deletes what the browser has stored for the user, also by stores that this page has not loaded. */
export function eraseStores(): void {
  isErased = true;
  for (const place of [localStorage, sessionStorage])
    for (const key of Object.keys(place)) if (key.replace(/^themis\.\w+/, "") === suffix()) place.removeItem(key);
}

/** A store of the user that survives reloads: per window, or shared and synchronized between windows. */
export function persistedStore<T>(name: string, scope: "window" | "browser", initial: T) {
  const key = () => `themis.${name}${suffix()}`;
  const place = () => (scope === "window" ? sessionStorage : localStorage);
  let pendingValue: StorageValue<T> | undefined;
  let timer: number | undefined;
  let warned = false;

  function write(): void {
    if (!pendingValue || isErased) return;
    try {
      place().setItem(key(), JSON.stringify(pendingValue));
      [pendingValue, warned] = [undefined, false];
    } catch {
      if (!warned) notify(`Browser storage is full: a reload would lose your latest ${name}.`, "warning");
      warned = true;
    }
  }

  const storage: PersistStorage<T> = {
    getItem: () => JSON.parse(place().getItem(key()) ?? "null") as StorageValue<T> | null,
    removeItem: () => place().removeItem(key()),
    setItem: (_, value) => {
      pendingValue = value;
      clearTimeout(timer);
      // Saving is debounced, because a draft may have megabytes and changes with every keystroke.
      if (scope === "window") timer = window.setTimeout(write, PAUSE_MS);
      else write();
    },
  };
  const store = create<T>()(persist(() => initial, { name, storage, skipHydration: !useSession.getState().caller }));
  useSession.subscribe(({ caller }, before) => {
    if (caller && !before.caller) void store.persist.rehydrate();
  });
  addEventListener("pagehide", write);
  addEventListener("storage", (event) => {
    if (useSession.getState().caller && event.key === key()) void store.persist.rehydrate();
  });
  return store;
}
