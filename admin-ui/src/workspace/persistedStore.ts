import { create } from "zustand";
import { persist, type PersistStorage, type StorageValue } from "zustand/middleware";
import { notify } from "@/ui/notices";

const PAUSE_MS = 1000;

/** A store that survives reloads: per window, or shared and synchronized between windows. */
export function persistedStore<T>(name: string, scope: "window" | "browser", initial: T) {
  const key = `themis.${name}`;
  const place = () => (scope === "window" ? sessionStorage : localStorage);
  let unwritten: StorageValue<T> | undefined;
  let timer: number | undefined;
  let warned = false;

  function write(): void {
    if (!unwritten) return;
    try {
      place().setItem(key, JSON.stringify(unwritten));
      [unwritten, warned] = [undefined, false];
    } catch {
      if (!warned) notify(`Browser storage is full: a reload would lose your latest ${name}.`, "warning");
      warned = true;
    }
  }

  const storage: PersistStorage<T> = {
    getItem: () => JSON.parse(place().getItem(key) ?? "null") as StorageValue<T> | null,
    removeItem: () => place().removeItem(key),
    setItem: (_, value) => {
      unwritten = value;
      clearTimeout(timer);
      // Per-window state is saved after a pause: a draft may have megabytes, and changes with every key.
      if (scope === "window") timer = window.setTimeout(write, PAUSE_MS);
      else write();
    },
  };
  const store = create<T>()(persist(() => initial, { name: key, storage }));
  addEventListener("pagehide", write);
  addEventListener("storage", (event) => {
    if (event.key === key) void store.persist.rehydrate();
  });
  return store;
}
