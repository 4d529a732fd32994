import { Box, Button, LinearProgress } from "@mui/material";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { CollectionPath } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { sorted, serializeCondition } from "@/aql/filter";
import { typedParameters } from "@/aql/text";
import { ExportDialog } from "@/results/ExportDialog";
import { REPEATABLE } from "@/ui/actions";
import { RemoteData } from "@/ui/RemoteData";
import { Input } from "@/ui/controls";
import { DialogButton } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { documentHref, setParameters, useParameters, withParameters } from "@/ui/route";
import { counted } from "@/values/format";
import { run } from "@/workspace/runs";
import { openTab } from "@/workspace/tabs";
import { DocumentPane } from "./DocumentPane";
import { DocumentTable } from "./DocumentTable";
import { Filter } from "./Filter";
import { changeView, loopQuery, matchesQuery, pageQuery, type View, viewOf } from "./listing";
import { NewDocument } from "./NewDocument";
import { Selection } from "./Selection";

function OpenByKey({ onOpen }: { onOpen: (key: string) => void }) {
    const [key, setKey] = useState("");
    return (
        <form
            onSubmit={(event) => {
                event.preventDefault();
                onOpen(key);
            }}
        >
            <Input label="Open by key" sx={{ width: 170 }} value={key} onChange={setKey} />
        </form>
    );
}

function Matches({ place, view: { conditions, order } }: { place: CollectionPath; view: View }) {
    const { data, error } = useQuery(matchesQuery(place, conditions));
    const loop = useQuery(loopQuery(place, conditions)).data;
    if (!loop) return null; // the list shows why
    const { query, params } = order ? sorted(loop, order) : loop;
    const draft = { namespace: place.namespace, query: `${query}\n  RETURN d`, typed: typedParameters(params) };
    const pending = error ? "Not counted" : "Counting…";
    return (
        <>
            <Hint role="status" title={error?.message} sx={{ mr: "auto" }}>
                {data === undefined ? pending : counted(data, "document matches", "documents match")}
            </Hint>
            <Button onClick={() => void run(openTab({ ...draft, title: place.collection }))}>Open as a query</Button>
            <DialogButton
                reads
                dialog={(close) => <ExportDialog source={draft} name={place.collection} onClose={close} />}
            >
                Export matches
            </DialogButton>
        </>
    );
}

const NONE: ReadonlySet<string> = new Set();

function List({ place, view, current }: { place: CollectionPath; view: View; current?: string }) {
    // Where each page after the first starts, up to the current one.
    const starts = useParameters().getAll("page");
    const turn = (page: string[]) => setParameters({ page });
    // The selection belongs to one page.
    const identity = JSON.stringify([view.conditions.map(serializeCondition), view.order, starts]);
    const [kept, keep] = useState({ identity, selected: NONE });
    if (kept.identity !== identity) keep({ identity, selected: NONE });
    const selected = kept.identity === identity ? kept.selected : NONE;
    const select = (keys: ReadonlySet<string>) => keep({ identity, selected: keys });

    const listing = useQuery({ ...pageQuery(place, view, starts.at(-1)), placeholderData: keepPreviousData });
    const { items = [], next } = listing.data ?? {};
    const waits = listing.isPlaceholderData;
    return (
        <>
            <Filter place={place} conditions={view.conditions}>
                <Matches place={place} view={view} />
            </Filter>
            <Box aria-busy={waits} sx={{ position: "relative", display: "flex", flexDirection: "column", gap: 1.5 }}>
                {waits && <LinearProgress aria-label="Loading" sx={{ position: "absolute", inset: "-6px 0 auto" }} />}
                <RemoteData query={listing}>
                    {() => (
                        <DocumentTable
                            place={place}
                            items={items}
                            current={current}
                            empty={view.conditions.length > 0 ? "No document matches the filter." : "No documents."}
                            order={view.order}
                            selected={selected}
                            onSelect={select}
                        />
                    )}
                </RemoteData>
            </Box>
            <Row>
                {items.length > 0 && (
                    <Selection
                        place={place}
                        items={items.filter(({ key }) => selected.has(key))}
                        onClear={() => select(NONE)}
                    />
                )}
                {listing.isError && view.order && (
                    <Button onClick={() => changeView({ sort: [], "sort-desc": [] })}>Stop sorting</Button>
                )}
                {(starts.length > 0 || next) && (
                    <Row {...REPEATABLE} sx={{ ml: "auto" }}>
                        <Hint aria-live="polite">Page {starts.length + 1}</Hint>
                        <Button disabled={starts.length === 0} onClick={() => turn(starts.slice(0, -1))}>
                            Previous page
                        </Button>
                        <Button
                            disabled={!next}
                            onClick={() => {
                                if (next && !waits) turn([...starts, next]);
                            }}
                        >
                            Next page
                        </Button>
                    </Row>
                )}
            </Row>
        </>
    );
}

function viewOrError(parameters: URLSearchParams): View | Error {
    try {
        return viewOf(parameters);
    } catch (error) {
        return error as Error;
    }
}

export function Documents({ place, documentKey }: { place: CollectionPath; documentKey?: string }) {
    const parameters = useParameters();
    const view = viewOrError(parameters);
    const writes = useRights().edit(place.namespace);
    const open = (key = "") =>
        location.assign(withParameters(documentHref(place.namespace, place.collection, key), parameters));
    const actions = (
        <>
            <Hint sx={{ mr: 1, display: { xs: "none", lg: documentKey ? "none" : "inline" } }}>
                {writes ? "Click a value to edit it · arrow" : "Arrow"} keys move between cells
            </Hint>
            <OpenByKey onOpen={open} />
            {writes && (
                <DialogButton
                    variant="contained"
                    dialog={(close) => <NewDocument place={place} onCreated={open} onClose={close} />}
                >
                    New document
                </DialogButton>
            )}
        </>
    );
    return (
        <Box
            sx={{
                display: "grid",
                gap: 2,
                alignItems: "start",
                gridTemplateColumns: { xs: "minmax(0, 1fr)", md: documentKey && "minmax(0, 3fr) minmax(0, 2fr)" },
            }}
        >
            <Panel title="Documents" actions={actions}>
                {view instanceof Error ? (
                    <>
                        <ErrorAlert error={view} />
                        <Button sx={{ alignSelf: "start" }} onClick={() => changeView({ where: [] })}>
                            Clear the filter
                        </Button>
                    </>
                ) : (
                    <List place={place} view={view} current={documentKey} />
                )}
            </Panel>
            {documentKey && (
                <DocumentPane key={documentKey} address={{ ...place, key: documentKey }} onClose={() => open()} />
            )}
        </Box>
    );
}
