import { Alert, Button, LinearProgress } from "@mui/material";
import { useRef, useState } from "react";
import { address, call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { isSql, languageOf, type QueryDraft, requestOf, writes } from "@/languages/draft";
import { useAction } from "@/ui/actions";
import { Choice } from "@/ui/controls";
import { type Closable, Sheet } from "@/ui/dialogs";
import { download, downloadJson } from "@/ui/download";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { notify } from "@/ui/notices";
import { abbreviate, bytes } from "@/values/format";
import { stringify } from "@/values/json";

const FORMATS = {
    CSV: { format: "csv" },
    "CSV with semicolons and decimal commas": { format: "csv", separator: ";", decimal: "," },
    JSON: { format: "json" },
    "JSON Lines": { format: "ndjson" },
} as const;
type Format = keyof typeof FORMATS;

/** A query, a whole collection, or the stored rows of a detached query. */
type Source = QueryDraft | CollectionPath | { query_id: string };

const PROGRESS_MS = 300;

function create(
    source: Source,
    format: Format,
    name: string,
    signal: AbortSignal,
): Promise<{ path: string; export_id?: string; notes?: string[] }> {
    const body = { ...FORMATS[format], file_name: `${name}.${FORMATS[format].format}` };
    if ("collection" in source)
        return call("post", "/namespaces/{namespace}/collections/{collection}/exports", { path: source, body, signal });
    if ("query_id" in source) return call("post", "/query/detached/{query_id}/exports", { path: source, body, signal });
    const query = { ...requestOf(source), language: languageOf(source) };
    return call("post", "/query/exports", { body: { ...query, ...body }, signal, deadlineMs: null });
}

/** Waits for the end of a download, of which the browser tells nothing. Returns its warnings, or throws why it failed. */
async function follow(export_id: string, signal: AbortSignal, onProgress: (sent: number) => void): Promise<string[]> {
    for (;;) {
        const method = signal.aborted ? "delete" : "get";
        const {
            state,
            bytes_sent,
            error,
            warnings = [],
        } = await call(method, "/exports/{export_id}", { path: { export_id } });
        onProgress(bytes_sent);
        if (state === "succeeded") return warnings.map((one) => `Warning: ${one.message}`);
        if (state === "failed") throw new Error(`The export failed, and no file was saved: ${error ?? ""}`);
        if (state === "canceled") throw new Error("The export was canceled, and no file was saved.");
        await new Promise((resume) => setTimeout(resume, PROGRESS_MS));
    }
}

interface Props extends Closable {
    source: Source;
    name: string;
    /** The loaded rows. A query that writes cannot be rerun, so only these can be exported. */
    loaded?: unknown[];
    /** Whether the editor has another query by now. */
    isEarlier?: boolean;
}

export function ExportDialog({ source, name, loaded, isEarlier, onClose }: Props) {
    const [format, setFormat] = useState<Format>("CSV");
    const [sent, setSent] = useState(0);
    const isWrite = "query" in source && writes(source);
    const exporting = useRef<AbortController>();
    const {
        mutate,
        isPending,
        error,
        data: notes,
    } = useAction({
        mutationFn: async () => {
            const { signal } = (exporting.current = new AbortController());
            setSent(0);
            const { path, export_id = "", notes = [] } = await create(source, format, name, signal);
            if (!signal.aborted) download(address(path).href);
            return [...notes, ...(await follow(export_id, signal, setSent))];
        },
        onSuccess: ({ length }) => {
            if (length === 0) onClose();
            notify("The export is complete.");
        },
    });
    return (
        <Sheet
            title="Export"
            dismiss={notes ? "Close" : undefined}
            onClose={() => {
                exporting.current?.abort();
                onClose();
            }}
            action={
                <Button
                    type="submit"
                    variant="contained"
                    disabled={isWrite}
                    loading={isPending}
                    onClick={() => mutate()}
                >
                    Download all rows
                </Button>
            }
        >
            {isEarlier && "query" in source && (
                <Alert severity="warning">
                    This exports the query as it last ran, not as it is in the editor:
                    <pre>{abbreviate(source.query, 300)}</pre>
                    {Object.entries(requestOf(source).params).map(([parameter, value]) => (
                        <pre
                            key={parameter}
                        >{`${isSql(source) ? "$" : "@"}${parameter} = ${abbreviate(stringify(value))}`}</pre>
                    ))}
                </Alert>
            )}
            <Choice
                autoFocus
                label="Format"
                value={format}
                options={Object.keys(FORMATS) as Format[]}
                onChange={setFormat}
                helperText={
                    "query_id" in source ? undefined : "The node reads all rows again and streams them into a file."
                }
            />
            {isWrite && <Hint>This query writes, so it is not run again.</Hint>}
            {loaded && (
                <Button sx={{ alignSelf: "start" }} onClick={() => downloadJson(stringify(loaded), `${name}.json`)}>
                    Save only the loaded rows, as JSON
                </Button>
            )}
            {isPending && (
                <>
                    <LinearProgress aria-label="Exporting" />
                    <Hint>{sent > 0 ? `${bytes(sent)} sent` : "Reading the rows"}</Hint>
                </>
            )}
            {notes?.map((note) => (
                <Alert key={note} severity="info">
                    {note}
                </Alert>
            ))}
            <ErrorAlert error={error} />
        </Sheet>
    );
}
