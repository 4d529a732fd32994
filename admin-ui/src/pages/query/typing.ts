import { flushSync } from "react-dom";
import { focusEditor } from "@/editor/Editor";

export const QUERY_EDITOR = "AQL query";

/** Changes the tabs, then focuses the editor: on a button, the next space typed would press it again. */
export function thenFocusEditor(change: () => void): void {
  flushSync(change);
  focusEditor(QUERY_EDITOR);
}
