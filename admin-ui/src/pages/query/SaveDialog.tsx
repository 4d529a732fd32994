import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { Api } from "@/api/call";
import { savedQuery } from "@/api/catalog";
import { languageOf, requestOf } from "@/languages/draft";
import { Check, Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { abbreviate, formatTime } from "@/values/format";
import { stringify } from "@/values/json";
import { changeTab, type Tab } from "@/workspace/tabs";
import { nameFor, save } from "./saved";

const versionOf = (saved?: Pick<Api["SavedQuery"], "name" | "version">) =>
    `${saved?.name ?? ""} ${saved?.version ?? 0}`;

export function SaveDialog({ tab, onClose }: Closable & { tab: Tab }) {
    const { namespace, query, params } = requestOf(tab);
    const language = languageOf(tab);
    const [typed, setTyped] = useState(tab.title);
    const [confirmed, setConfirmed] = useState<string>();
    const title = typed.trim();
    const { data: all } = useQuery(savedQuery(namespace));
    const replaced = all?.find((one) => one.title === title);
    const isUnseen = replaced && !(tab.saved?.namespace === namespace && versionOf(tab.saved) === versionOf(replaced));
    const endsLinks =
        replaced &&
        stringify([languageOf(replaced), replaced.query, replaced.params]) !== stringify([language, query, params]);

    async function act() {
        const name = replaced?.name ?? nameFor(title, all ?? []);
        const view = tab.view === "plan" ? "table" : tab.view;
        const { version } = await save(
            { namespace, name },
            { title, language, query, params, view },
            replaced ? replaced.version : 0,
        );
        changeTab(tab.id, { title, saved: { namespace, name, version } });
        return `"${title}" is saved in ${namespace}.`;
    }
    return (
        <ActionDialog
            title="Save the query"
            verb={replaced ? "Replace" : "Save"}
            ready={title !== "" && all !== undefined && (!isUnseen || confirmed === versionOf(replaced))}
            act={act}
            onClose={onClose}
        >
            <Input
                autoFocus
                label="Title"
                value={typed}
                onChange={setTyped}
                helperText={`Everybody who uses ${namespace} sees it, with the values of its parameters.`}
            />
            {isUnseen && (
                <Alert severity="warning">
                    {tab.saved?.name === replaced.name
                        ? "This query was changed since you opened it"
                        : "Another query has this title"}
                    . Choose another title to keep both. It was saved on {formatTime(replaced.changed_at)}:
                    <pre>{abbreviate(replaced.query, 600)}</pre>
                    <Check
                        label="Replace it with mine"
                        value={confirmed === versionOf(replaced)}
                        onChange={(is) => setConfirmed(is ? versionOf(replaced) : undefined)}
                    />
                </Alert>
            )}
            {endsLinks && <Alert severity="info">Replacing it ends the links to it that have a token.</Alert>}
        </ActionDialog>
    );
}
