/** The current route: the segments after `#/`, and the parameters after `?`. */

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
  return hash.slice(1).replace(/\?.*/, "").split("/").filter(Boolean).map(decoded);
}

export function useRoute(): string[] {
  return segmentsOf(useSyncExternalStore(subscribe, () => location.hash));
}

export function useParameters(): URLSearchParams {
  return new URLSearchParams(/\?.*/.exec(useSyncExternalStore(subscribe, () => location.hash))?.[0]);
}

export function withParameters(link: string, parameters: URLSearchParams): string {
  return parameters.size > 0 ? `${link}?${parameters.toString()}` : link;
}

/** Replaces some parameters of the current route; an empty list removes one. `replace` adds no step to the history. */
export function setParameters(changes: Record<string, readonly string[]>, how: "assign" | "replace" = "assign"): void {
  const parameters = new URLSearchParams(/\?.*/.exec(location.hash)?.[0]);
  for (const [name, values] of Object.entries(changes)) {
    parameters.delete(name);
    for (const value of values) parameters.append(name, value);
  }
  location[how](withParameters(href(...segmentsOf(location.hash)), parameters));
}

export const documentHref = (namespace: string, collection: string, key: string): string =>
  href("data", namespace, collection, "documents", key);
