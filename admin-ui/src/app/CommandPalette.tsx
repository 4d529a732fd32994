import { Autocomplete, createFilterOptions, Dialog, TextField } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { collectionsQuery, namespacesQuery, savedQuery } from "@/api/catalog";
import type { Closable } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { go } from "@/ui/route";
import { openSaved } from "@/workspace/runs";
import { usePages } from "./pages";

interface Target {
    label: string;
    kind: string;
    open: () => unknown;
}

const firstMatches = createFilterOptions<Target>({ limit: 8 });

/** The command palette: searches pages, collections, saved queries and namespaces. */
export function CommandPalette({ namespace, onClose }: Closable & { namespace: string }) {
    const { data: namespaces = [] } = useQuery(namespacesQuery);
    const { data: collections = [] } = useQuery(collectionsQuery(namespace));
    const { data: saved = [] } = useQuery(savedQuery(namespace));
    const pages = usePages();
    const targets: Target[] = [
        ...pages.map(({ title, path }) => ({ label: title, kind: "page", open: () => go(path) })),
        ...collections.map(({ name }) => ({
            label: name,
            kind: "collection",
            open: () => go("data", namespace, name),
        })),
        ...saved.map((one) => ({ label: one.title, kind: "saved query", open: () => openSaved(namespace, one) })),
        ...namespaces.map((name) => ({ label: name, kind: "namespace", open: () => go("data", name) })),
    ];
    return (
        <Dialog
            open
            onClose={onClose}
            transitionDuration={0}
            slotProps={{
                paper: { "aria-label": "Go to", sx: { p: 2, mt: 10, alignSelf: "start", overflow: "visible" } },
            }}
        >
            <Autocomplete
                open
                autoHighlight
                disablePortal
                forcePopupIcon={false}
                options={targets}
                filterOptions={firstMatches}
                noOptionsText="Nothing has this name."
                slotProps={{ listbox: { sx: { maxHeight: "none" } } }}
                getOptionKey={(target) => targets.indexOf(target)}
                onChange={(_, target) => target?.open()}
                onClose={(_, why) => {
                    if (why === "escape" || why === "selectOption") onClose();
                }}
                renderInput={(input) => <TextField {...input} autoFocus label="Go to" />}
                renderOption={({ key, ...option }, { label, kind }) => (
                    <li key={key} {...option}>
                        {label}
                        <Hint sx={{ ml: "auto", pl: 1 }}>{kind}</Hint>
                    </li>
                )}
            />
        </Dialog>
    );
}
