import { Alert, Button } from "@mui/material";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { address, call } from "@/api/call";
import { Choice } from "@/ui/controls";
import { type Closable, Sheet } from "@/ui/dialogs";
import { download, downloadJson } from "@/ui/download";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { stringify } from "@/values/json";
import { requestOf } from "@/workspace/runs";
import type { QueryDraft } from "@/workspace/tabs";

const FORMATS = {
    CSV: { format: "csv" },
    "CSV with semicolons and decimal commas": { format: "csv", separator: ";", decimal: "," },
    JSON: { format: "json" },
    "JSON Lines": { format: "ndjson" },
} as const;
type Format = keyof typeof FORMATS;

interface Props extends Closable {
    /** A query, or a whole collection. */
    source: QueryDraft | { namespace: string; collection: string };
    name: string;
    /** The loaded rows. A query that writes cannot be rerun, so only these can be exported. */
    loaded?: unknown[];
}

export function ExportDialog({ source, name, loaded, onClose }: Props) {
    const [format, setFormat] = useState<Format>("CSV");
    const { mutate, isPending, error, data } = useMutation({
        mutationFn: async (): Promise<{ path: string; notes?: string[] }> => {
            const body = { ...FORMATS[format], file_name: `${name}.${FORMATS[format].format}` };
            return "collection" in source
                ? call("post", "/namespaces/{namespace}/collections/{collection}/exports", { path: source, body })
                : call("post", "/query/exports", { body: { ...requestOf(source), ...body }, deadlineMs: 120_000 });
        },
        onSuccess: ({ path, notes }) => {
            download(address(path).href);
            if (!notes?.length) onClose();
        },
    });
    return (
        <Sheet
            title="Export"
            onClose={onClose}
            action={
                <Button type="submit" variant="contained" loading={isPending} onClick={() => mutate()}>
                    Download all rows
                </Button>
            }
        >
            <Choice
                autoFocus
                label="Format"
                value={format}
                options={Object.keys(FORMATS) as Format[]}
                onChange={setFormat}
                helperText="The node reads all rows again and streams them into a file."
            />
            {loaded && (
                <Button sx={{ alignSelf: "start" }} onClick={() => downloadJson(stringify(loaded), `${name}.json`)}>
                    Save only the loaded rows, as JSON
                </Button>
            )}
            {data?.notes?.map((note) => (
                <Alert key={note} severity="info">
                    {note}
                </Alert>
            ))}
            <ErrorAlert error={error} />
        </Sheet>
    );
}
