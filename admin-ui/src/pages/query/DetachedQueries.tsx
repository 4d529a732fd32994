/** The detached queries of a namespace, with their progress and their rows. */

import { Button } from "@mui/material";
import { queryOptions, useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call, send } from "@/api/call";
import { EndQueryDialog } from "@/results/EndQueryDialog";
import { ExportDialog } from "@/results/ExportDialog";
import { TableView } from "@/results/TableView";
import { WriteButton } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { Hint, Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { MissingNodes, RemoteData } from "@/ui/RemoteData";
import { abbreviate, count, counted, duration } from "@/values/format";
import { parse } from "@/values/json";

type DetachedQuery = Api["DetachedQuery"];

const [FIRST_ROWS, FURTHER_ROWS] = [100, 1000];

const isUnfinished = ({ state }: DetachedQuery) => ["waiting", "running", "unreachable"].includes(state);

const listQuery = queryOptions({
    queryKey: ["detached"],
    queryFn: () => call("get", "/query/detached", {}),
    refetchInterval: ({ state }) => (state.data?.items.some(isUnfinished) ? 1000 : 30_000),
});

function DetachedRows({ info, onClose }: Closable & { info: DetachedQuery }) {
    const { query_id } = info;
    const rows = useInfiniteQuery({
        queryKey: ["detached-rows", query_id],
        staleTime: "static",
        gcTime: 0,
        initialPageParam: undefined as string | undefined,
        queryFn: async ({ pageParam: cursor }) => {
            const query = { cursor, limit: cursor ? FURTHER_ROWS : FIRST_ROWS };
            const { text } = await send("get", "/query/detached/{query_id}/rows", { path: { query_id }, query });
            return parse(text) as Api["DetachedQueryRows"];
        },
        getNextPageParam: ({ cursor }) => cursor,
        select: ({ pages }) => pages.flatMap(({ items }) => items),
    });
    return (
        <Sheet title="Rows of the detached query" width="lg" onClose={onClose}>
            <RemoteData query={rows}>
                {(loaded) => (
                    <>
                        <Row>
                            <Hint role="status">
                                {count(loaded.length)} of {counted(info.rows, "row")}
                            </Hint>
                            {rows.hasNextPage && <Button onClick={() => void rows.fetchNextPage()}>Load more</Button>}
                        </Row>
                        <TableView result={{ rows: loaded, hasMore: rows.hasNextPage, submitted: info }} />
                    </>
                )}
            </RemoteData>
        </Sheet>
    );
}

function outcomeOf({ state, error, warnings, writes_cascaded }: DetachedQuery): string {
    const cascades = writes_cascaded && `${count(writes_cascaded)} of its writes by foreign keys`;
    const notes = new Set([error?.detail, cascades, ...warnings.map(({ message }) => message)]);
    return [state, ...notes].filter(Boolean).join(" · ");
}

export function DetachedQueries({ namespace }: { namespace: string }) {
    const list = useQuery(listQuery);
    const [ending, setEnding] = useState<DetachedQuery>();
    const [opened, setOpened] = useState<DetachedQuery>();
    const items = list.data?.items.filter((one) => one.namespace === namespace && one.query).toReversed() ?? [];
    if (items.length === 0) return null;
    const columns: Column<DetachedQuery>[] = [
        { name: "Query", wraps: true, cell: ({ query }) => <code>{abbreviate(query, 160)}</code> },
        { name: "State", wraps: true, cell: outcomeOf },
        figures("Time", ({ running_s }) => running_s, duration),
        figures("Read", ({ documents_read }) => documents_read, count),
        figures("Written", ({ writes_executed, writes_cascaded = 0 }) => writes_executed + writes_cascaded, count),
        figures("Rows", ({ rows }) => rows, count),
        {
            name: "Actions",
            cell: (one) =>
                isUnfinished(one) ? (
                    <WriteButton color="error" onClick={() => setEnding(one)}>
                        End
                    </WriteButton>
                ) : (
                    one.state === "succeeded" &&
                    one.rows > 0 && (
                        <>
                            <Button onClick={() => setOpened(one)}>Show rows</Button>
                            <DialogButton
                                reads
                                dialog={(close) => (
                                    <ExportDialog source={{ query_id: one.query_id }} name="rows" onClose={close} />
                                )}
                            >
                                Export rows
                            </DialogButton>
                        </>
                    )
                ),
        },
    ];
    return (
        <Panel title="Detached queries">
            <RemoteData query={list}>
                {({ missing }) => (
                    <>
                        <MissingNodes nodes={missing} />
                        <DataTable
                            label="Detached queries"
                            columns={columns}
                            rows={items}
                            rowKey={({ query_id }) => query_id}
                            pageSize={5}
                        />
                    </>
                )}
            </RemoteData>
            {ending && <EndQueryDialog info={ending} onClose={() => setEnding(undefined)} />}
            {opened && <DetachedRows info={opened} onClose={() => setOpened(undefined)} />}
        </Panel>
    );
}
