import { Box, Button, Link } from "@mui/material";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import type { Place } from "@/api/catalog";
import { attributes } from "@/results/shapes";
import { RemoteData } from "@/ui/RemoteData";
import { Input } from "@/ui/controls";
import { type Column, DataTable, shown } from "@/ui/DataTable";
import { DialogButton } from "@/ui/dialogs";
import { Hint, Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { go, href } from "@/ui/route";
import { member } from "@/values/json";
import { abbreviate, bytes } from "@/values/format";
import { DocumentPane } from "./DocumentPane";
import { useDraft } from "./drafts";
import { NewDocument } from "./NewDocument";
import { ENTITIES, keyOf } from "./stored";

type Item = Api["ListedEntity"];

const PAGE = 50;

function KeyCell({ place, item }: { place: Place; item: Item }) {
    const key = keyOf(item);
    const draft = useDraft({ ...place, key });
    return (
        <>
            <Link href={href("data", place.namespace, place.collection, "documents", key)} title={key}>
                {abbreviate(key, item.name ? 40 : 8)}
            </Link>
            {draft && <Hint> (edited)</Hint>}
        </>
    );
}

function columnsOf(place: Place, items: Item[]): Column<Item>[] {
    const members = attributes(items.flatMap(({ doc = {}, cut = {} }) => [doc, cut])).map(({ name }): Column<Item> => ({
        name,
        value: ({ doc }) => member(doc, name),
        cell: ({ doc, cut }) => {
            const size = member(cut, name);
            return typeof size === "number" ? (
                <>
                    {abbreviate(member(doc, name), 40)} <Hint>({bytes(size)})</Hint>
                </>
            ) : (
                shown(member(doc, name))
            );
        },
    }));
    return [{ name: "Key", cell: (item) => <KeyCell place={place} item={item} /> }, ...members];
}

function OpenByKey({ onOpen }: { onOpen: (key: string) => void }) {
    const [key, setKey] = useState("");
    return (
        <form
            onSubmit={(event) => {
                event.preventDefault();
                onOpen(key);
            }}
        >
            <Input label="Open by key" value={key} onChange={setKey} />
        </form>
    );
}

export function Documents({ place, documentKey }: { place: Place; documentKey?: string }) {
    const [cursors, setCursors] = useState<string[]>([]);
    const cursor = cursors.at(-1);
    const listing = useQuery({
        queryKey: ["documents", place, cursor],
        queryFn: ({ signal }) =>
            call("get", ENTITIES, { path: place, query: { limit: PAGE, include: "preview", cursor }, signal }),
        placeholderData: keepPreviousData,
    });
    const next = listing.data?.cursor;
    const open = (key = "") => go("data", place.namespace, place.collection, "documents", key);
    const actions = (
        <>
            <OpenByKey onOpen={open} />
            <DialogButton
                variant="contained"
                dialog={(close) => <NewDocument place={place} onCreated={open} onClose={close} />}
            >
                New document
            </DialogButton>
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
                <RemoteData query={listing}>
                    {({ items }) => (
                        <DataTable
                            label="Documents"
                            columns={columnsOf(place, items)}
                            rows={items}
                            rowKey={keyOf}
                            current={documentKey}
                            sortable={false}
                            height="max(300px, 100vh - 355px)"
                            empty="No documents."
                        />
                    )}
                </RemoteData>
                {(cursor ?? next) && (
                    <Row sx={{ justifyContent: "end" }}>
                        <Hint aria-live="polite">Page {cursors.length + 1}</Hint>
                        <Button disabled={!cursor} onClick={() => setCursors(cursors.slice(0, -1))}>
                            Previous page
                        </Button>
                        <Button
                            disabled={!next}
                            onClick={() => {
                                if (next && !listing.isPlaceholderData) setCursors([...cursors, next]);
                            }}
                        >
                            Next page
                        </Button>
                    </Row>
                )}
            </Panel>
            {documentKey && (
                <DocumentPane key={documentKey} address={{ ...place, key: documentKey }} onClose={() => open()} />
            )}
        </Box>
    );
}
