import { Link } from "@mui/material";
import { keepPreviousData, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { RemoteData, MissingNodes } from "@/ui/RemoteData";
import { Check, Input, WriteButton } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Health } from "@/ui/Health";
import { Panel } from "@/ui/Panel";
import { count, portion } from "@/values/format";
import { ReplaceDialog, TransferDialog } from "./actions";
import { ownershipOf } from "./ownership";
import { ShardSheet } from "./ShardSheet";

type Shard = Api["ClusterShard"];

const DIALOGS = { details: ShardSheet, transfer: TransferDialog, replace: ReplaceDialog };

function described({ node_id, state, wanted }: Api["ReplicaStatus"]): string {
    const remarks = [state !== "leader" && state !== "follower" && state, wanted === "none" && "leaving"].filter(
        Boolean,
    );
    return remarks.length ? `${node_id} (${remarks.join(", ")})` : node_id;
}

function lagOf({ replicas }: Shard): number | undefined {
    const known = replicas.flatMap(({ lag_entries }) => lag_entries ?? []);
    return known.length ? Math.max(...known) : undefined;
}

/** The response is large, so it is refetched only for a new epoch, and periodically for the counts. */
function useOwnership(epoch: number | undefined) {
    return useQuery({
        queryKey: ["ownership", epoch],
        queryFn: async ({ signal }) => ownershipOf((await call("get", "/api/admin/topology", { signal })).shards),
        enabled: epoch !== undefined,
        placeholderData: keepPreviousData,
        refetchInterval: 15_000,
        gcTime: 0,
    });
}

export function Shards({
    query,
    nodes,
}: {
    query: UseQueryResult<Api["ClusterShardList"]>;
    nodes: Api["ClusterNode"][];
}) {
    const [search, setSearch] = useState("");
    const [onlyUnhealthy, setOnlyUnhealthy] = useState(false);
    // The dialog state lives here, because a row may unmount while its dialog is open.
    const [opened, open] = useState<{ dialog: keyof typeof DIALOGS; id: string }>();
    const shard = query.data?.items.find(({ shard_id }) => shard_id === opened?.id);
    const Dialog = opened && DIALOGS[opened.dialog];
    const ownership = useOwnership(query.data?.epoch);
    const owned = ({ shard_id }: Shard) => ownership.data?.get(shard_id);

    const columns: Column<Shard>[] = [
        {
            name: "Shard",
            value: ({ shard_id }) => shard_id,
            cell: ({ shard_id: id }) => (
                <Link component="button" onClick={() => open({ dialog: "details", id })}>
                    {id}
                </Link>
            ),
        },
        { name: "Health", value: ({ health }) => health, cell: ({ health }) => <Health is={health} /> },
        { name: "Leader", value: ({ leader }) => leader ?? "none" },
        { name: "Replicas", cell: ({ replicas }) => replicas.map(described).join(", ") },
        figures("Lag in entries", lagOf, count),
        figures(
            "Share of keys",
            (row) => owned(row)?.keyShare,
            (share) => (share ? portion(share) : "no keys"),
        ),
        figures("Entities", (row) => owned(row)?.entities, count),
        figures("Share of entities", (row) => owned(row)?.entityShare, portion),
        {
            name: "Actions",
            cell: ({ shard_id: id, leader, replicas }) => (
                <>
                    <WriteButton
                        aria-label={`Transfer leader of ${id}`}
                        disabled={!leader || replicas.length < 2}
                        onClick={() => open({ dialog: "transfer", id })}
                    >
                        Transfer leader
                    </WriteButton>
                    <WriteButton
                        aria-label={`Replace replica of ${id}`}
                        onClick={() => open({ dialog: "replace", id })}
                    >
                        Replace replica
                    </WriteButton>
                </>
            ),
        },
    ];
    const { operate } = useRights();
    const matches = ({ shard_id, health, replicas }: Shard) =>
        !(onlyUnhealthy && health === "healthy") &&
        [shard_id, ...replicas.map(({ node_id }) => node_id)].some((id) => id.includes(search.trim()));
    const filters = (
        <>
            <Check label="Only unhealthy shards" value={onlyUnhealthy} onChange={setOnlyUnhealthy} />
            <Input label="Find a shard or node" type="search" value={search} onChange={setSearch} />
        </>
    );
    return (
        <Panel title="Shards" actions={filters}>
            <RemoteData live query={query}>
                {({ items, unreachable = [] }) => (
                    <>
                        <MissingNodes nodes={unreachable.map(({ node_id }) => node_id)} />
                        <DataTable
                            label="Shards"
                            columns={operate ? columns : columns.slice(0, -1)}
                            rows={items.filter(matches)}
                            rowKey={({ shard_id }) => shard_id}
                            pageSize={25}
                            empty="No such shards."
                        />
                    </>
                )}
            </RemoteData>
            {!query.error && <ErrorAlert error={ownership.error} />}
            {Dialog && shard && (
                <Dialog shard={shard} owned={owned(shard)} nodes={nodes} onClose={() => open(undefined)} />
            )}
        </Panel>
    );
}
