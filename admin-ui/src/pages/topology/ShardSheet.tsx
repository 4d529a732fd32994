import type { Api } from "@/api/call";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { type Closable, Sheet } from "@/ui/dialogs";
import { count, counted, portion } from "@/values/format";
import type { Ownership } from "./ownership";

const REPLICAS: Column<Api["ReplicaStatus"]>[] = [
    { name: "Node", value: ({ node_id }) => node_id },
    { name: "State", value: ({ state }) => state },
    { name: "Role", value: ({ role, wanted }) => (role === wanted ? role : `${role}, to be ${wanted}`) },
    figures("Applied", ({ applied }) => applied, count),
    figures("Lag in entries", ({ lag_entries }) => lag_entries, count),
];
const RANGES: Column<Api["TokenRange"]>[] = [
    { name: "First hash", cell: ({ start }) => <code>{start}</code> },
    { name: "Last hash", cell: ({ end }) => <code>{end}</code> },
];

function Owned({ ranges, keyShare, entities }: Ownership) {
    if (ranges.length === 0) return <span>It owns no keys until a rebalance gives it some.</span>;
    return (
        <>
            <span>
                It owns {portion(keyShare)} of all hashes, in {counted(ranges.length, "range")}
                {entities !== undefined && `, and holds ${counted(entities, "entity", "entities")}`}.
            </span>
            <DataTable label="Token ranges" columns={RANGES} rows={ranges} pageSize={5} />
        </>
    );
}

export function ShardSheet({ shard, owned, onClose }: Closable & { shard: Api["ClusterShard"]; owned?: Ownership }) {
    return (
        <Sheet title={shard.shard_id} onClose={onClose}>
            <DataTable label="Replicas" columns={REPLICAS} rows={shard.replicas} />
            {owned && <Owned {...owned} />}
        </Sheet>
    );
}
