const entry = (page: Document) => page.querySelector("script[src]")?.getAttribute("src");

/**
 * A part of the page could not be fetched. If the node has another console by now, that one is loaded; drafts are kept.
 * If the node is down, a reload would take away what is still there, and the part says itself that it is missing.
 */
export async function reloadIfUpgraded(): Promise<void> {
  const answer = await fetch("./", { cache: "no-store" }).catch(() => undefined);
  if (!answer?.ok) return;
  const served = new DOMParser().parseFromString(await answer.text(), "text/html");
  if (entry(served) !== entry(document)) location.reload();
}
