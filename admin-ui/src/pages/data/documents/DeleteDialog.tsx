/** Deletes documents in the versions that the user has seen, and counts what goes with them. */

import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { refresh } from "@/api/cache";
import { type Api, call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { problemOf } from "@/api/errors";
import { rowsOf } from "@/api/rows";
import { typedParameters } from "@/aql/text";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { noteCommitted } from "@/ui/history";
import { RemoteData } from "@/ui/RemoteData";
import { abbreviate, count, counted } from "@/values/format";
import { parseResponse } from "@/values/json";
import { sendWrite } from "@/workspace/writes";
import { setDraft } from "./drafts";

export interface Seen {
    _key: string;
    _rev: string;
}

const REMOVE = "FOR d IN @documents REMOVE d IN @@collection OPTIONS {ignoreRevs: false}";
const CURRENT = `FOR seen IN @documents LET d = DOCUMENT(@@collection, seen._key) FILTER d != null
  RETURN {_key: seen._key, _rev: d._rev}`;
const STALE = ["query_conflict", "entity_not_found"];
const NAMED = 10;

const FATES = {
    cascade: "deleted too",
    set_null: "changed, and lose the reference",
    restrict: "in the way: their foreign key restricts the delete",
};

function Effects({ preview: { effects, is_complete } }: { preview: Api["DeletePreview"] }) {
    return effects.map(({ collection, on_delete, documents }) => {
        const atLeast = is_complete && on_delete !== "restrict" ? "" : "At least ";
        return (
            <Alert
                key={`${collection} ${on_delete}`}
                severity={on_delete === "restrict" ? "error" : "warning"}
                role="note"
            >
                {atLeast}
                {counted(documents, "document")} of {collection} will be {FATES[on_delete]}.
            </Alert>
        );
    });
}

function named(documents: readonly Seen[]): string {
    const keys = documents.slice(0, NAMED).map(({ _key }) => abbreviate(_key, 40));
    return keys.join(", ") + (documents.length > NAMED ? ` and ${count(documents.length - NAMED)} more` : "");
}

interface Props extends Closable {
    place: CollectionPath;
    documents: Seen[];
    onDeleted: () => void;
}

export function DeleteDialog({ place, onDeleted, onClose, ...first }: Props) {
    // Newer versions may load while the dialog is open. Only a refused attempt replaces these.
    const [asked] = useState(first.documents);
    const [documents, setDocuments] = useState(asked);
    const { namespace, collection } = place;
    const keys = documents.map(({ _key }) => _key);
    const preview = useQuery({
        queryKey: ["delete-preview", place, keys],
        gcTime: 0,
        queryFn: ({ signal }) =>
            call("post", "/namespaces/{namespace}/collections/{collection}/delete-preview", {
                path: place,
                body: { keys },
                signal,
            }),
    });
    const params = { "@collection": collection, documents };
    const draft = { namespace, query: REMOVE, typed: typedParameters(params) };

    async function remove(writeId: string): Promise<string> {
        try {
            const answer = await sendWrite(writeId, draft, { options: { atomic: true } });
            const { writes_executed, writes_cascaded, write_id } = (parseResponse(answer) as Api["QueryResult"]).extra
                .stats;
            noteCommitted(writeId, namespace, write_id);
            const others = writes_cascaded ? ` Foreign keys deleted or changed ${count(writes_cascaded)} more.` : "";
            return `${counted(writes_executed, "document is", "documents are")} deleted.${others}`;
        } catch (cause) {
            if (!STALE.includes(problemOf(cause)?.code ?? "")) throw cause;
            const current = await rowsOf<Seen>(namespace, { query: CURRENT, params });
            if (current.length === 0) return "Another client had already deleted this.";
            const changed = documents.filter(
                (one) => !current.some(({ _key, _rev }) => _key === one._key && _rev === one._rev),
            );
            if (changed.length === 0) throw cause;
            setDocuments(current);
            refresh();
            throw new Error(
                `Nothing was deleted: another client has changed or deleted ${named(changed)}. Cancel to look, or delete anyway.`,
                { cause },
            );
        }
    }
    async function act(writeId: string) {
        const { data: effects } = await preview.refetch();
        if (JSON.stringify(effects) !== JSON.stringify(preview.data))
            throw new Error(
                "Nothing was deleted: it would now reach other documents, as counted above. Delete again to go on.",
            );
        const outcome = await remove(writeId);
        for (const { _key } of asked) setDraft({ ...place, key: _key }, undefined);
        onDeleted();
        return outcome;
    }
    const isOne = asked.length === 1;
    return (
        <ActionDialog
            danger
            title={`Delete ${isOne ? named(asked) : counted(documents.length, "document")} from ${collection}?`}
            verb={documents === asked ? "Delete" : "Delete anyway"}
            ready={preview.isFetched}
            draft={draft}
            act={act}
            onClose={onClose}
        >
            {!isOne && <code style={{ overflowWrap: "anywhere" }}>{named(documents)}</code>}
            <RemoteData query={preview}>{(found) => <Effects preview={found} />}</RemoteData>
            <span>This cannot be undone.</span>
        </ActionDialog>
    );
}
