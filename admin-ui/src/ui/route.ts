/** The current route: the segments after `#/`. */

import { useSyncExternalStore } from "react";

export function href(...segments: string[]): string {
  return `#/${segments.map(encodeURIComponent).join("/")}`;
}

export function go(...segments: string[]): void {
  location.hash = href(...segments);
}

function subscribe(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment; // typed by hand, with a bare %
  }
}

export function segmentsOf(hash: string): string[] {
  return hash.slice(1).split("/").filter(Boolean).map(decoded);
}

export function useRoute(): string[] {
  return segmentsOf(useSyncExternalStore(subscribe, () => location.hash));
}
