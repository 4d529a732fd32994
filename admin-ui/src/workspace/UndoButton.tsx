/** Takes back one write, after a preview. */

import { Alert, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { Check } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { type Committed, noteCommitted } from "@/ui/history";
import { Hint } from "@/ui/layout";
import { RemoteData } from "@/ui/RemoteData";
import { count, counted } from "@/values/format";
import { member, stringify } from "@/values/json";

const UNDO = "/namespaces/{namespace}/history/undo";
const WAIT_MS = 10_000;

const COUNTS: Column<Api["UndoCounts"]>[] = [
    { name: "Collection", value: ({ collection }) => collection },
    figures("Restored", ({ inserted }) => inserted, count),
    figures("Changed back", ({ updated }) => updated, count),
    figures("Removed", ({ deleted }) => deleted, count),
];
const CONFLICTS: Column<Api["UndoConflict"]>[] = [
    { name: "Document", value: ({ collection, key }) => (key ? `${collection}/${key}` : collection) },
    { name: "Conflict", wraps: true, cell: ({ detail }) => detail },
];

interface Difference {
    document: string;
    attribute: string;
    now: unknown;
    then: unknown;
}

const DIFFERENCES: Column<Difference>[] = [
    { name: "Document", value: ({ document }) => document },
    { name: "Attribute", value: ({ attribute }) => attribute },
    { name: "Now", value: ({ now }) => now ?? "" },
    { name: "After the undo", value: ({ then }) => then ?? "" },
];

function differences({ collection, key, before, after }: Api["UndoSample"]): Difference[] {
    const document = `${collection}/${key}`;
    if (!before || !after) return [{ document, attribute: "(all)", now: before ?? "(none)", then: after ?? "(none)" }];
    const text = (of: object, name: string) => (name in of ? stringify(member(of, name)) : "(missing)");
    return Object.keys({ ...before, ...after })
        .map((attribute) => ({ document, attribute, now: text(before, attribute), then: text(after, attribute) }))
        .filter(({ now, then }) => now !== then);
}

/** What it writes, and the documents of the collections that it brings back or drops. */
const countsOf = ({ collections, restored = [], dropped = [] }: Api["Undo"]): Api["UndoCounts"][] => [
    ...restored.map(({ collection, documents }) => ({ collection, inserted: documents, updated: 0, deleted: 0 })),
    ...dropped.map(({ collection, documents }) => ({ collection, inserted: 0, updated: 0, deleted: documents })),
    ...collections,
];

const documentsOf = (undo: Api["Undo"]): number =>
    countsOf(undo).reduce((sum, { inserted, updated, deleted }) => sum + inserted + updated + deleted, 0);

function Preview({ undo }: { undo: Api["Undo"] }) {
    const { conflicts, conflict_count, samples, undone_by, notes } = undo;
    return (
        <>
            {undone_by.length > 0 && <Alert severity="info">This write has been undone before.</Alert>}
            {notes.map((note) => (
                <Hint key={note}>{note}</Hint>
            ))}
            <DataTable label="Documents" columns={COUNTS} rows={countsOf(undo)} empty="Nothing is left to undo." />
            {samples.length > 0 && (
                <>
                    <Typography variant="h3">For example</Typography>
                    <DataTable
                        label="Examples"
                        columns={DIFFERENCES}
                        rows={samples.flatMap(differences)}
                        height={220}
                    />
                </>
            )}
            {conflict_count > 0 && (
                <>
                    <Alert severity="warning">{counted(conflict_count, "conflict")} with later writes.</Alert>
                    <DataTable label="Conflicts" columns={CONFLICTS} rows={conflicts} height={220} />
                </>
            )}
        </>
    );
}

function UndoDialog({ write: { namespace, id }, onClose }: Closable & { write: Committed }) {
    const [skips, setSkips] = useState(false);
    const preview = useQuery({
        queryKey: ["undo-preview", namespace, id],
        gcTime: 0,
        staleTime: "static",
        queryFn: ({ signal }) =>
            call("post", UNDO, {
                path: { namespace },
                body: { write_id: id, dry_run: true },
                signal,
                deadlineMs: null,
            }),
    });
    async function undo(entryId: string): Promise<string> {
        const body = { write_id: id, skip_conflicts: skips };
        let job = await call("post", UNDO, { path: { namespace }, body, once: true, deadlineMs: null });
        while (job.job_id && job.state === "running")
            job = await call("get", "/namespaces/{namespace}/history/undos/{job_id}", {
                path: { namespace, job_id: job.job_id },
                query: { max_wait_ms: WAIT_MS },
            });
        if (job.state !== "done") throw new Error(job.error ?? `The undo is ${job.state}; see Jobs.`);
        noteCommitted(entryId, namespace, job.write_id);
        const skipped = job.conflict_count ? `, and ${counted(job.conflict_count, "conflict")} skipped` : "";
        return `${counted(documentsOf(job), "document")} set back${skipped}.`;
    }
    const hasConflicts = Boolean(preview.data?.conflict_count);
    const ready = preview.data !== undefined && countsOf(preview.data).length > 0 && (skips || !hasConflicts);
    return (
        <ActionDialog title={`Undo the write ${id}?`} width="md" verb="Undo" ready={ready} act={undo} onClose={onClose}>
            <span>Later edits stay, and the undo can itself be undone.</span>
            <RemoteData query={preview}>{(found) => <Preview undo={found} />}</RemoteData>
            {hasConflicts && <Check label="Skip the conflicts, and undo the rest" value={skips} onChange={setSkips} />}
        </ActionDialog>
    );
}

/** For an admin of the write's namespace. */
export function UndoButton({ write }: { write: Committed }) {
    return (
        <DialogButton
            aria-label={`Undo the write ${write.id}`}
            dialog={(close) => <UndoDialog write={write} onClose={close} />}
        >
            Undo
        </DialogButton>
    );
}
