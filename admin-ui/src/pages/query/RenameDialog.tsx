import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { Api } from "@/api/call";
import { savedQuery } from "@/api/catalog";
import { Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { followRename } from "@/workspace/tabs";
import { save } from "./saved";

export function RenameDialog({
    namespace,
    saved,
    onClose,
}: Closable & { namespace: string; saved: Api["SavedQuery"] }) {
    const [typed, setTyped] = useState(saved.title);
    const title = typed.trim();
    const { data: all = [] } = useQuery(savedQuery(namespace));
    const current = all.find(({ name }) => name === saved.name) ?? saved;
    const isTaken = all.some((one) => one !== current && one.title === title);
    async function act() {
        const renamed = await save({ namespace, name: saved.name }, { ...current, title }, current.version);
        followRename(namespace, current, renamed);
        return `"${current.title}" is now called "${title}".`;
    }
    return (
        <ActionDialog
            title={`Rename "${saved.title}"`}
            verb="Rename"
            ready={title !== "" && title !== current.title && !isTaken}
            act={act}
            onClose={onClose}
        >
            <Input
                autoFocus
                label="Title"
                value={typed}
                error={isTaken}
                helperText={isTaken ? "Another query has this title." : "Links to it keep working."}
                onChange={setTyped}
            />
        </ActionDialog>
    );
}
