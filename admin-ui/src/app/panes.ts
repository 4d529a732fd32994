/** F6 and Shift+F6 move the focus from one part of the page to the next. */
export function cyclePanes(event: KeyboardEvent): void {
  if (event.key !== "F6" || document.querySelector("[role=dialog]")) return;
  event.preventDefault();
  const panes = [...document.querySelectorAll<HTMLElement>("[data-pane]")];
  const at = panes.findLastIndex((pane) => pane.contains(document.activeElement));
  panes.at(event.shiftKey ? Math.max(at, 0) - 1 : (at + 1) % panes.length)?.focus();
}
