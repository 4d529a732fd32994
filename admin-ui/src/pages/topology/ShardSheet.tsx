import { useQuery } from "@tanstack/react-query";
import { type Api, call } from "@/api/call";
import { RemoteData } from "@/ui/RemoteData";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { type Closable, Sheet } from "@/ui/dialogs";
import { count, counted, figure } from "@/values/format";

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

function Ownership({ token_ranges: ranges, key_count, key_count_known = true }: Api["AdminShard"]) {
    const share = ranges.reduce((sum, { start, end }) => sum + parseInt(end, 16) - parseInt(start, 16), 0) / 2 ** 64;
    return (
        <>
            <span>
                It owns {figure(share * 100)} % of all hashes, in {counted(ranges.length, "range")}
                {key_count_known && `, and holds ${counted(key_count, "entity", "entities")}`}.
            </span>
            <DataTable label="Token ranges" columns={RANGES} rows={ranges} pageSize={5} />
        </>
    );
}

export function ShardSheet({ shard, onClose }: Closable & { shard: Api["ClusterShard"] }) {
    const ring = useQuery({
        queryKey: ["ring"],
        queryFn: () => call("get", "/api/admin/topology", {}),
        staleTime: 30_000,
    });
    return (
        <Sheet title={shard.shard_id} onClose={onClose}>
            <DataTable label="Replicas" columns={REPLICAS} rows={shard.replicas} />
            <RemoteData query={ring}>
                {({ shards }) =>
                    shards
                        .filter(({ shard_id }) => shard_id === shard.shard_id)
                        .map((own) => <Ownership key={own.shard_id} {...own} />)
                }
            </RemoteData>
        </Sheet>
    );
}
