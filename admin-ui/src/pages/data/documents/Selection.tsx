/** Actions on the selected documents. */

import { Button } from "@mui/material";
import type { CollectionPath } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { DialogButton } from "@/ui/dialogs";
import { downloadJson } from "@/ui/download";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { notify } from "@/ui/notices";
import { count, counted } from "@/values/format";
import { compact, indented } from "@/values/json";
import { DeleteDialog } from "./DeleteDialog";
import type { Item } from "./listing";
import { read } from "./stored";

interface Props {
    place: CollectionPath;
    items: Item[];
    onClear: () => void;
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

export function Selection({ place, items, onClear }: Props) {
    const documents = items.map(({ key, revision }) => ({ _key: key, _rev: revision }));
    const { mutate, error } = useAction({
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
    const writes = useRights().edit(place.namespace);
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
                    dialog={(close) => (
                        <DeleteDialog place={place} documents={documents} onDeleted={onClear} onClose={close} />
                    )}
                >
                    Delete selected
                </DialogButton>
            )}
            <ErrorAlert error={error} />
        </Row>
    );
}
