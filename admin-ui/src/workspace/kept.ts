import { create } from "zustand";
import { createJSONStorage, persist } from "zustand/middleware";
import { notify } from "@/ui/notices";

/** State that outlives a reload: of this window alone, or of all windows of the browser, which see each other's changes. */
export function kept<T>(name: string, scope: "window" | "browser", initial: T) {
  const key = `themis.${name}`;
  const place = () => (scope === "window" ? sessionStorage : localStorage);
  let warned = false;
  const storage = createJSONStorage<T>(() => ({
    getItem: () => place().getItem(key),
    removeItem: () => place().removeItem(key),
    setItem: (_, text) => {
      try {
        place().setItem(key, text);
        warned = false;
      } catch {
        if (!warned) notify(`The browser has no room for your ${name}: a reload would lose the latest.`, "warning");
        warned = true;
      }
    },
  }));
  const store = create<T>()(persist(() => initial, { name: key, storage }));
  addEventListener("storage", (event) => {
    if (event.key === key) void store.persist.rehydrate();
  });
  return store;
}
