import { Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type Api, call } from "@/api/call";
import { nodesQuery, statusQuery } from "@/api/cluster";
import { HealthPanel } from "@/ui/HealthPanel";
import { Hint, Row } from "@/ui/layout";
import { counted } from "@/values/format";
import { Backups } from "./Backups";
import { Encryption } from "./Encryption";
import { Nodes } from "./Nodes";
import { Rebalancing } from "./Rebalancing";
import { Shards } from "./Shards";

// Leaders and lag change without a new epoch, which is all that the long poll of /topology waits for.
const refetchInterval = 2000;

const standby = ({ datacenter, complete, lag_s }: Api["StandbySite"]) =>
    `standby site ${datacenter}: ${complete ? "complete" : "incomplete"}` +
    (lag_s === undefined ? "" : `, ${lag_s.toFixed(1)} s behind`);

export default function TopologyPage() {
    const status = useQuery({ ...statusQuery, refetchInterval });
    const nodes = useQuery({ ...nodesQuery, refetchInterval });
    const shards = useQuery({
        queryKey: ["shards"],
        queryFn: () => call("get", "/api/admin/shards", {}),
        refetchInterval,
    });
    const { data } = status;
    return (
        <Stack>
            <Row sx={{ alignItems: "baseline", columnGap: 2 }}>
                <Typography variant="h1">Topology</Typography>
                {data && (
                    <Hint>
                        {counted(data.nodes.total, "node")} · {counted(data.shards.total, "shard")} ·{" "}
                        {counted(data.replicas, "replica")} wanted of each · epoch {data.epoch}
                    </Hint>
                )}
            </Row>
            <HealthPanel query={status} />
            {data?.primary && (
                <Hint>{[`Primary site ${data.primary}`, ...(data.standby_sites ?? []).map(standby)].join(" · ")}</Hint>
            )}
            <Nodes query={nodes} shards={shards.data?.items ?? []} />
            <Shards query={shards} nodes={nodes.data ?? []} />
            <Rebalancing shards={shards.data?.items.map(({ shard_id }) => shard_id) ?? []} />
            <Backups />
            <Encryption />
        </Stack>
    );
}
