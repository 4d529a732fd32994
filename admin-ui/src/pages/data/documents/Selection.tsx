/** Actions on the selected documents. */

import { Button } from "@mui/material";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { refresh } from "@/api/cache";
import { call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { problemOf } from "@/api/errors";
import { useRights } from "@/api/rights";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { downloadJson } from "@/ui/download";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { notify } from "@/ui/notices";
import { abbreviate, count, counted } from "@/values/format";
import { compact, indented } from "@/values/json";
import { setDraft } from "./drafts";
import type { Item } from "./listing";
import { read } from "./stored";

interface Props {
    place: CollectionPath;
    items: Item[];
    onClear: () => void;
}

const REMOVE = "FOR d IN @documents REMOVE d IN @@collection OPTIONS {ignoreRevs: false}";
const STALE = ["query_conflict", "entity_not_found"];
const NAMED = 10;

function DeleteSelected({ place, items, onClear, onClose }: Closable & Props) {
    // Keeps the versions that the user saw, even if newer ones load while the dialog is open.
    const [seen] = useState(items);
    async function act() {
        const documents = seen.map(({ key, revision }) => ({ _key: key, _rev: revision }));
        const params = { "@collection": place.collection, documents };
        const body = { namespace: place.namespace, query: REMOVE, params, options: { atomic: true } };
        try {
            await call("post", "/query/aql", { body, once: true });
        } catch (cause) {
            if (!STALE.includes(problemOf(cause)?.code ?? "")) throw cause;
            refresh();
            const words = "Nothing was deleted: another client has changed or deleted one of these documents.";
            throw new Error(`${words} Cancel, and check the list again.`, { cause });
        }
        for (const { key } of seen) setDraft({ ...place, key }, undefined);
        onClear();
        return `${counted(seen.length, "document is", "documents are")} deleted.`;
    }
    const names = seen.slice(0, NAMED).map(({ key }) => abbreviate(key, 40));
    return (
        <ActionDialog
            danger
            title={`Delete ${counted(seen.length, "document")}?`}
            verb="Delete"
            act={act}
            onClose={onClose}
        >
            <code style={{ overflowWrap: "anywhere" }}>
                {names.join(", ")}
                {seen.length > NAMED && ` and ${count(seen.length - NAMED)} more`}
            </code>
            This cannot be undone.
        </ActionDialog>
    );
}

/** The whole documents as a JSON array, each with its `_key`, as an import reads them. */
async function asJson(place: CollectionPath, items: Item[]): Promise<string> {
    const documents = items.map(async ({ key }) => {
        const found = await read({ ...place, key });
        if (!found) throw new Error(`${key} was deleted by another client. Select the others again.`);
        const rest = compact(found.text).slice(1);
        return `{"_key":${JSON.stringify(key)}${rest === "}" ? "" : ","}${rest}`;
    });
    return indented(`[${(await Promise.all(documents)).join(",")}]`);
}

export function Selection(props: Props) {
    const { place, items } = props;
    const { mutate, error } = useMutation({
        mutationFn: async (to: "clipboard" | "file") => {
            const text = await asJson(place, items);
            if (to === "file") {
                downloadJson(text, `${place.collection}.json`);
            } else {
                await navigator.clipboard.writeText(text);
                notify(`${counted(items.length, "document is", "documents are")} copied.`);
            }
        },
    });
    const writes = useRights().write(place.namespace);
    const none = items.length === 0;
    return (
        <Row role="group" aria-label="Selection">
            <Hint aria-live="polite">{count(items.length)} selected</Hint>
            <Button disabled={none} onClick={() => mutate("clipboard")}>
                Copy
            </Button>
            <Button disabled={none} onClick={() => mutate("file")}>
                Export selected
            </Button>
            {writes && (
                <DialogButton
                    color="error"
                    disabled={none}
                    dialog={(close) => <DeleteSelected {...props} onClose={close} />}
                >
                    Delete selected
                </DialogButton>
            )}
            <ErrorAlert error={error} />
        </Row>
    );
}
