import { Button, Tab, Tabs } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { EndQueryDialog } from "@/results/EndQueryDialog";
import { SuggestedIndexes } from "@/results/SuggestedIndexes";
import { Hint } from "@/ui/layout";
import { RemoteData, MissingNodes } from "@/ui/RemoteData";
import { WriteButton } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { Panel } from "@/ui/Panel";
import { abbreviate, count, duration, approximate, formatTime } from "@/values/format";
import { openTab } from "@/workspace/tabs";

type Info = Api["QueryInfo"];

// The node truncates longer texts, and a truncated query may have a different meaning.
const TRUNCATION_LENGTH = 4096;

const shown = (text: string) => (text ? <code>{abbreviate(text, 160)}</code> : <Hint>(hidden)</Hint>);

function Open({ namespace, language, query }: Info) {
    return (
        query && (
            <Button
                disabled={query.length >= TRUNCATION_LENGTH}
                onClick={() => openTab({ namespace, language, query })}
            >
                Open
            </Button>
        )
    );
}

const STATEMENT_COLUMNS: Column<Api["SlowStatement"]>[] = [
    { name: "Statement", wraps: true, cell: ({ statement }) => shown(statement) },
    { name: "Namespace", value: ({ namespace }) => namespace },
    figures("Calls", ({ calls }) => calls, count),
    figures("Total time", ({ total_s }) => total_s, duration),
    figures("Mean time", ({ total_s, calls }) => total_s / calls, duration),
    figures("Documents per row", ({ documents_per_row }) => documents_per_row, approximate),
    {
        name: "Suggested index",
        wraps: true,
        cell: (row) => <SuggestedIndexes namespace={row.namespace} advice={row} />,
    },
    { name: "Actions", cell: ({ slowest }) => <Open {...slowest} /> },
];

/** The running and the slow queries of all nodes. */
export function Queries() {
    const [kind, setKind] = useState<"running" | "statements" | "slow">("running");
    const may = useRights();
    const [toConfirm, setToConfirm] = useState<Info>();
    const running = useQuery({
        queryKey: ["running"],
        queryFn: () => call("get", "/query/running", {}),
        refetchInterval: 2000,
    });
    const slow = useQuery({
        queryKey: ["slow"],
        queryFn: () => call("get", "/query/slow", {}),
        refetchInterval: POLL_MS,
    });
    const columns: Column<Info>[] = [
        {
            name: "Query",
            wraps: true,
            cell: ({ query }) => shown(query),
        },
        { name: "Namespace", value: ({ namespace }) => namespace },
        { name: "Node", value: ({ node_id }) => node_id },
        { name: "Started", value: ({ started_at }) => started_at, cell: ({ started_at }) => formatTime(started_at) },
        figures("Time", ({ running_s }) => running_s, duration),
        figures("Rows", ({ rows }) => rows, count),
        { name: "State", value: ({ state }) => state },
        {
            name: "Actions",
            cell: (info) => (
                <>
                    <Open {...info} />
                    {kind === "running" && (may.operate || info.query) && (
                        <WriteButton color="error" onClick={() => setToConfirm(info)}>
                            End
                        </WriteButton>
                    )}
                </>
            ),
        },
    ];
    const head = (
        <Tabs
            variant="scrollable"
            value={kind}
            aria-label="Queries"
            onChange={(_, chosen: typeof kind) => setKind(chosen)}
        >
            <Tab value="running" label={`Running queries (${running.data?.items.length ?? "?"})`} />
            <Tab value="statements" label={`Slow statements (${slow.data?.statements?.length ?? "?"})`} />
            <Tab value="slow" label={`Slow queries (${slow.data?.items.length ?? "?"})`} />
        </Tabs>
    );
    return (
        <Panel title="Queries" head={head}>
            <RemoteData live key={kind} query={kind === "running" ? running : slow}>
                {({ items, missing, statements = [] }) => (
                    <>
                        <MissingNodes nodes={missing} />
                        {kind === "statements" ? (
                            <DataTable
                                label="Slow statements"
                                columns={STATEMENT_COLUMNS}
                                rows={statements}
                                pageSize={10}
                                empty="No slow statements."
                            />
                        ) : (
                            <DataTable
                                label="Queries"
                                columns={columns}
                                rows={items}
                                rowKey={({ query_id, started_at }) => query_id + started_at}
                                pageSize={10}
                                empty={`No ${kind} queries.`}
                            />
                        )}
                    </>
                )}
            </RemoteData>
            {toConfirm && <EndQueryDialog info={toConfirm} onClose={() => setToConfirm(undefined)} />}
        </Panel>
    );
}
