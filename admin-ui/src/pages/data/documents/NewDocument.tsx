import { useState } from "react";
import { send } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { orNull } from "@/api/errors";
import { Editor } from "@/editor/Editor";
import { Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { noteCommitted } from "@/ui/history";
import { checked, parseResponse } from "@/values/json";
import { ENTITIES, keyOf, write } from "./stored";

export function NewDocument({
    place,
    onCreated,
    onClose,
}: Closable & { place: CollectionPath; onCreated: (key: string) => void }) {
    const [key, setKey] = useState("");
    const [text, setText] = useState("{\n  \n}");
    async function insert(writeId: string): Promise<string> {
        if (key) {
            await write(writeId, { ...place, key }, text, null);
            return key;
        }
        const reply = await send("post", ENTITIES, { path: place, raw: checked(text), once: true });
        noteCommitted(writeId, place.namespace, reply.headers.get("Themis-Write-Id"));
        return keyOf(parseResponse(reply.text) as { urn: string });
    }
    async function create(writeId: string) {
        const created = await orNull(insert(writeId), "precondition_failed");
        if (created === null) throw new Error("Another document has this key.");
        onCreated(created);
        return `The document ${created} is created.`;
    }
    return (
        <ActionDialog
            title={`New document in ${place.collection}`}
            width="md"
            verb="Create"
            act={create}
            onClose={onClose}
        >
            <Input
                autoFocus
                label="Key"
                helperText="Without one, its primary key or a new uuid."
                value={key}
                onChange={setKey}
            />
            <Editor label="New document" value={text} onChange={setText} height="40vh" />
        </ActionDialog>
    );
}
