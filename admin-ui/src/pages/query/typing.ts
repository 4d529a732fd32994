import { flushSync } from "react-dom";
import { focusEditor } from "@/editor/Editor";
import { type Language, languageOf, LANGUAGES } from "@/languages/draft";
import { activeTab } from "@/workspace/tabs";

export const editorLabel = (language: Language): string => `${LANGUAGES[language].title} query`;

/** Changes the tabs, then focuses the editor: on a button, the next space typed would press it again. */
export function thenFocusEditor(change: () => void): void {
  flushSync(change);
  focusEditor(editorLabel(languageOf(activeTab())));
}
