import { Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { call } from "@/api/call";
import { nodesQuery, statusQuery } from "@/api/cluster";
import { Health } from "@/ui/Health";
import { Hint, Row } from "@/ui/layout";
import { counted } from "@/values/format";
import { Backups } from "./Backups";
import { Encryption } from "./Encryption";
import { lossesOf } from "./losses";
import { Nodes } from "./Nodes";
import { Rebalancing } from "./Rebalancing";
import { Shards } from "./Shards";
import { describeStandby } from "./standby";

// Leaders and lag change without a new epoch, which is all that the long poll of /topology waits for.
const refetchInterval = 2000;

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
            {data?.failure_domains && data.nodes.total > 1 && (
                <Row sx={{ columnGap: 2 }}>
                    {lossesOf(data.failure_domains).map(({ isSurvived, text }) => (
                        <Health key={text} is={isSurvived ? "healthy" : "degraded"}>
                            {text}
                        </Health>
                    ))}
                </Row>
            )}
            {data?.primary && (
                <Row sx={{ columnGap: 2 }}>
                    <Hint>Primary site {data.primary}</Hint>
                    {data.standby_sites?.map(describeStandby).map(({ isReady, text }) => (
                        <Health key={text} is={isReady ? "healthy" : "degraded"}>
                            {text}
                        </Health>
                    ))}
                </Row>
            )}
            <Nodes query={nodes} shards={shards.data?.items ?? []} />
            <Shards query={shards} nodes={nodes.data ?? []} />
            <Rebalancing
                shards={shards.data?.items.map(({ shard_id }) => shard_id) ?? []}
                unsettled={data?.unsettled}
            />
            <Backups />
            <Encryption />
        </Stack>
    );
}
