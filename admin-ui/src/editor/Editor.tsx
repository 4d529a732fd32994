/** An editor for AQL, SQL and JSON: a textarea until Monaco has loaded. */

import { styled, useColorScheme } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import type { editor } from "monaco-editor/editor/editor.api";
import { type KeyboardEvent, useEffect, useLayoutEffect, useRef, useState } from "react";
import type { Language } from "@/languages/draft";
import { THEME_COLORS, MONOSPACE } from "@/ui/theme";
import { embeddingLines } from "@/values/embeddings";
import { completion } from "./completion";
import { monacoQuery } from "./load";

interface Props {
    label: string;
    value: string;
    /** If omitted, the editor is read-only. */
    onChange?: (value: string) => void;
    /** Called on Ctrl+Enter. */
    onSubmit?: () => void;
    /** JSON by default. */
    language?: Language | "json";
    /** Where the completions of a query come from. */
    namespace?: string;
    fault?: { line?: number; column?: number; detail: string };
    height: number | string;
    /** Whether the editor grows with its content, up to a fraction of the window. */
    grows?: boolean;
}

// Laying out more in a textarea takes longer than loading Monaco.
const PLAIN_MAX = 100_000;
const LINE = 18;

const OPTIONS: editor.IStandaloneEditorConstructionOptions = {
    acceptSuggestionOnEnter: "off",
    automaticLayout: true,
    editContext: false,
    fixedOverflowWidgets: true,
    fontFamily: MONOSPACE,
    fontSize: 13,
    lineHeight: LINE,
    lineNumbersMinChars: 3,
    minimap: { enabled: false },
    overviewRulerLanes: 0,
    padding: { top: 8 },
    renderLineHighlight: "none",
    scrollBeyondLastLine: false,
    scrollbar: { alwaysConsumeMouseWheel: false },
    tabSize: 2,
    wordBasedSuggestions: "off",
    wordWrap: "on",
    wrappingIndent: "indent",
};

const Frame = styled("div")({
    border: `1px solid ${THEME_COLORS.line}`,
    borderRadius: 6,
    resize: "vertical",
    overflow: "hidden",
    minHeight: 80,
    paddingBottom: 10,
    "&:focus-within": { outline: `2px solid ${THEME_COLORS.accent}`, outlineOffset: -1 },
    "& > *": { width: "100%", height: "100%" },
    "& > textarea": {
        border: 0,
        outline: 0,
        resize: "none",
        padding: "8px 8px 0 34px",
        font: `13px/${LINE}px ${MONOSPACE}`,
        color: "inherit",
        background: "none",
    },
});

function foldEmbeddings(instance: editor.ICodeEditor): void {
    const selectionLines = instance.getModel()?.getLanguageId() === "json" ? embeddingLines(instance.getValue()) : [];
    if (selectionLines.length > 0) instance.trigger(null, "editor.fold", { selectionLines, levels: 1 });
}

/** Moves the focus into an editor that is on the page. */
export function focusEditor(label: string): void {
    [...document.querySelectorAll("textarea")].findLast((field) => field.ariaLabel === label)?.focus();
}

export function Editor({
    label,
    value,
    onChange,
    onSubmit,
    language = "json",
    namespace,
    fault,
    height,
    grows,
}: Props) {
    const { data: monaco, isError } = useQuery(monacoQuery);
    const { colorScheme = "light" } = useColorScheme();
    const [instance, setInstance] = useState<editor.IStandaloneCodeEditor>();
    const [contentHeight, setContentHeight] = useState(0);
    const host = useRef<HTMLDivElement>(null);
    const plain = useRef<HTMLTextAreaElement>(null);
    const [waits] = useState(!monaco);
    const readOnly = !onChange;

    useLayoutEffect(() => monaco?.editor.setTheme(colorScheme), [monaco, colorScheme]);

    useLayoutEffect(() => {
        const field = plain.current;
        if (!monaco || !host.current) return;
        const model = monaco.editor.createModel(field?.value ?? "", language);
        // In a query, Tab accepts a completion. In JSON it moves the focus as usual.
        const created = monaco.editor.create(host.current, {
            ...OPTIONS,
            model,
            readOnly,
            ariaLabel: label,
            tabFocusMode: language === "json",
            folding: language === "json",
        });
        foldEmbeddings(created);
        if (field && document.activeElement === field) {
            created.setPosition(model.getPositionAt(field.selectionStart));
            created.focus();
        }
        created.onDidContentSizeChange((size) => setContentHeight(size.contentHeight));
        setContentHeight(created.getContentHeight());
        setInstance(created);
        return () => {
            created.dispose();
            model.dispose();
        };
    }, [monaco, language, readOnly, label]);

    // A single effect, so that a change of the prop is not reported as user input.
    useLayoutEffect(() => {
        if (!instance) return;
        if (instance.getValue() !== value) {
            instance.setValue(value);
            foldEmbeddings(instance);
        }
        const listener = instance.onDidChangeModelContent(() => onChange?.(instance.getValue()));
        return () => listener.dispose();
    }, [instance, value, onChange]);

    useEffect(() => {
        if (!monaco || language === "json" || namespace === undefined) return;
        const provider = monaco.languages.registerCompletionItemProvider(
            language,
            completion(monaco, language, namespace),
        );
        return () => provider.dispose();
    }, [monaco, language, namespace]);

    useEffect(() => {
        const model = instance?.getModel();
        if (!monaco || !model || !fault?.line) return;
        const { line, column = 1, detail } = fault;
        const place = { startLineNumber: line, endLineNumber: line, startColumn: column, endColumn: column };
        monaco.editor.setModelMarkers(model, "server", [
            { ...place, message: detail, severity: monaco.MarkerSeverity.Error },
        ]);
        return () => monaco.editor.setModelMarkers(model, "server", []);
    }, [monaco, instance, fault]);

    const submit = (event: KeyboardEvent) => {
        if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
        event.preventDefault();
        event.stopPropagation();
        instance?.trigger(null, "hideSuggestWidget", null);
        if (!event.repeat) onSubmit?.();
    };
    return (
        <Frame
            style={{ height, minHeight: grows ? `min(${contentHeight + 14}px, 40vh)` : undefined }}
            onKeyDownCapture={submit}
        >
            <div ref={host} hidden={!monaco} />
            {waits && !instance && (value.length <= PLAIN_MAX || isError) && (
                <textarea
                    ref={plain}
                    aria-label={label}
                    value={value}
                    readOnly={readOnly}
                    spellCheck={false}
                    onChange={(event) => onChange?.(event.target.value)}
                />
            )}
        </Frame>
    );
}
