import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { call } from "@/api/call";
import { savedQuery } from "@/api/catalog";
import { Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { toCatalogName } from "@/values/format";
import { requestOf } from "@/workspace/runs";
import { changeTab, type Tab } from "@/workspace/tabs";

export function SaveDialog({ tab, onClose }: Closable & { tab: Tab }) {
    const [typed, setTyped] = useState(tab.title);
    // Two titles may map to the same name, and must not overwrite each other.
    const [suffix] = useState(() => crypto.randomUUID().slice(0, 8));
    const title = typed.trim();
    const replaced = useQuery(savedQuery(tab.namespace)).data?.find((one) => one.title === title);

    async function save() {
        const { namespace, query, params } = requestOf(tab);
        const name = replaced?.name ?? `${toCatalogName(title).slice(0, 50)}_${suffix}`;
        const body = { title, query, params, view: tab.view === "plan" ? "table" : tab.view } as const;
        await call("put", "/namespaces/{namespace}/queries/{name}", { path: { namespace, name }, body, once: true });
        changeTab(tab.id, { title });
        return `Saved in ${namespace}.`;
    }
    return (
        <ActionDialog
            title="Save the query"
            verb={replaced ? "Replace" : "Save"}
            ready={title !== ""}
            act={save}
            onClose={onClose}
        >
            <Input
                autoFocus
                label="Title"
                value={typed}
                onChange={setTyped}
                helperText={
                    replaced
                        ? "A saved query has this title, and will be replaced."
                        : `Everybody who uses ${tab.namespace} sees it, with the values of its parameters.`
                }
            />
        </ActionDialog>
    );
}
