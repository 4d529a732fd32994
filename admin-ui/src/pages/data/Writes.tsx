import { Button } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { Choice } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { type Closable, Sheet } from "@/ui/dialogs";
import { Hint, Row } from "@/ui/layout";
import { RemoteData } from "@/ui/RemoteData";
import { count, formatTime } from "@/values/format";
import { UndoButton } from "@/workspace/UndoButton";

const PAGE = 25;
const SIZES = ["1", "2", "10", "100", "1000"];

function describe({ collection, ...counts }: Api["HistoryWrite"]["collections"][number]): string {
    const parts = Object.entries(counts).filter(([, documents]) => documents > 0);
    return `${collection}: ${parts.map(([verb, documents]) => `${count(documents)} ${verb}`).join(", ")}`;
}

const columns = (namespace: string): Column<Api["HistoryWrite"]>[] => [
    { name: "Time", cell: ({ time }) => formatTime(time) },
    { name: "User", cell: ({ user }) => user },
    { name: "Documents", wraps: true, cell: ({ collections }) => collections.map(describe).join("; ") },
    { name: "Statement", wraps: true, cell: ({ statement }) => statement },
    {
        name: "Actions",
        cell: ({ write_id: id, complete }) =>
            complete ? <UndoButton write={{ namespace, id }} /> : <Hint>Partly out of the history</Hint>,
    },
];

/** The writes of all clients to a namespace, or to one of its collections. */
export function Writes({ namespace, collection, onClose }: Closable & { namespace: string; collection?: string }) {
    const [size, setSize] = useState("1");
    const [pages, setPages] = useState<string[]>([]);
    const query = { collection, min_documents: Number(size), limit: PAGE, page: pages.at(-1) };
    const writes = useQuery({
        queryKey: ["writes", namespace, query],
        gcTime: 0,
        queryFn: ({ signal }) => call("get", "/namespaces/{namespace}/history", { path: { namespace }, query, signal }),
    });
    const next = writes.data?.next_page;
    const choose = (chosen: string) => {
        setSize(chosen);
        setPages([]);
    };
    return (
        <Sheet title={`History of ${collection ?? namespace}`} width="lg" onClose={onClose}>
            <Row>
                <Choice
                    label="Documents, at least"
                    value={size}
                    options={SIZES}
                    sx={{ width: 170 }}
                    onChange={choose}
                />
                <Button disabled={pages.length === 0} onClick={() => setPages(pages.slice(0, -1))}>
                    Newer
                </Button>
                <Button disabled={!next} onClick={() => next && setPages([...pages, next])}>
                    Older
                </Button>
            </Row>
            <RemoteData query={writes}>
                {({ items, complete_since }) => (
                    <>
                        <DataTable
                            label="Writes"
                            columns={columns(namespace)}
                            rows={items}
                            rowKey={({ write_id }) => write_id}
                            empty={next ? "None so far; there may be older ones." : "No writes."}
                        />
                        {complete_since && <Hint>The history reaches back to {formatTime(complete_since)}.</Hint>}
                    </>
                )}
            </RemoteData>
        </Sheet>
    );
}
