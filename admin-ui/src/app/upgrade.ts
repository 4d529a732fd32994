const entry = (page: Document) => page.querySelector("script[src]")?.getAttribute("src");

/**
 * Handles a chunk that failed to load. If the node now serves a newer console, the page reloads and keeps its drafts.
 * If the node is down, a reload would lose the page, so the chunk shows an error.
 */
export async function reloadIfUpgraded(): Promise<void> {
  const answer = await fetch("./", { cache: "no-store" }).catch(() => undefined);
  if (!answer?.ok) return;
  const served = new DOMParser().parseFromString(await answer.text(), "text/html");
  if (entry(served) !== entry(document)) location.reload();
}
