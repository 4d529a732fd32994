import { Alert, Box, Chip, Paper, Stack, Typography } from "@mui/material";
import type { UseQueryResult } from "@tanstack/react-query";
import { useState } from "react";
import type { Api } from "@/api/call";
import { RemoteData } from "@/ui/RemoteData";
import { Check } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { Health } from "@/ui/Health";
import { Hint, Row, Tiles } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { THEME_COLORS } from "@/ui/theme";
import { compare } from "@/values/order";
import { bytes, count, counted, formatTime } from "@/values/format";
import { DrainButton } from "./actions";

type Node = Api["ClusterNode"];
type Shard = Api["ClusterShard"];

const held = ({ replicas }: Node) => replicas.voters + replicas.learners;

function NodeHealth({ node }: { node: Node }) {
    return node.reachable ? <Health is={node.health} /> : <Health is="down">does not answer</Health>;
}

const COLUMNS: Column<Node>[] = [
    { name: "Node", value: (node) => node.node_id },
    { name: "Health", value: (node) => node.health, cell: (node) => <NodeHealth node={node} /> },
    { name: "State", value: (node) => node.state },
    { name: "Datacenter", value: (node) => node.datacenter },
    { name: "Rack", value: (node) => node.rack },
    figures("Replicas", held, count),
    figures("Leads", (node) => node.replicas.leaders, count),
    figures("Lagging", (node) => node.replicas.lagging, count),
    figures("Disk free", (node) => node.disk?.free_bytes, bytes),
    { name: "Version", value: (node) => node.version },
    { name: "Endpoint", value: (node) => node.endpoint },
    { name: "Actions", cell: (node) => <DrainButton node={node} /> },
];

const shardsOn = ({ node_id }: Node, shards: Shard[]) =>
    shards.filter(({ replicas }) => replicas.some((replica) => replica.node_id === node_id));

/** A square for each replica, filled where the node leads. */
function Replicas({ node, shards }: { node: Node; shards: Shard[] }) {
    const own = shardsOn(node, shards);
    const size = own.length > 40 ? 9 : 20;
    const border = node.reachable ? `1.5px solid ${THEME_COLORS.accent}` : `1.5px dashed ${THEME_COLORS.faint}`;
    return (
        <Row aria-hidden sx={{ gap: "3px", span: { width: size, height: size, border, borderRadius: "3px" } }}>
            {own.map(({ shard_id, leader }) => (
                <span
                    key={shard_id}
                    title={shard_id}
                    style={{ background: leader === node.node_id ? THEME_COLORS.accent : undefined }}
                />
            ))}
        </Row>
    );
}

function NodeCard({ node, shards }: { node: Node; shards: Shard[] }) {
    const { node_id, replicas, disk, unreachable_since: since } = node;
    const led = shards.length ? shards.filter(({ leader }) => leader === node_id).length : replicas.leaders;
    // The node also counts the replicas that it still keeps of removed shards.
    const own = shards.length ? shardsOn(node, shards).length : held(node);
    return (
        <Paper
            component="article"
            aria-label={node_id}
            variant="outlined"
            sx={{
                p: 1.5,
                display: "grid",
                gap: 1,
                overflowWrap: "anywhere",
                borderColor: node.reachable ? undefined : "error.main",
            }}
        >
            <Row>
                <b>{node_id}</b>
                <NodeHealth node={node} />
                {node.state !== "up" && <Chip label={node.state} />}
                {node.kind === "read_replica" && <Chip label="read replica" />}
                <Box sx={{ ml: "auto" }}>
                    <DrainButton node={node} />
                </Box>
            </Row>
            <Replicas node={node} shards={shards} />
            <span>
                Leads {led} of its {counted(own, "replica")}
                {replicas.lagging > 0 && `, lags in ${replicas.lagging}`}
            </span>
            {since && <span>Silent since {formatTime(since)}</span>}
            {node.reasons.map((reason) => (
                <span key={reason}>{reason}</span>
            ))}
            {node.repaired_at && (
                <Alert severity="warning">
                    Repaired damaged data at {formatTime(node.repaired_at)}. Check its disk.
                </Alert>
            )}
            <Hint>
                {node.endpoint} · {node.version}
                {disk && ` · ${bytes(disk.free_bytes)} free`}
            </Hint>
        </Paper>
    );
}

const grouped = (nodes: Node[], by: "datacenter" | "rack") =>
    [...Map.groupBy(nodes, (node) => node[by])].sort(([a], [b]) => compare(a, b));

export function Nodes({ query, shards }: { query: UseQueryResult<Node[]>; shards: Shard[] }) {
    const [asTable, setAsTable] = useState(false);
    return (
        <Panel title="Nodes" actions={<Check label="As a table" value={asTable} onChange={setAsTable} />}>
            <RemoteData live query={query}>
                {(nodes) =>
                    asTable ? (
                        <DataTable label="Nodes" columns={COLUMNS} rows={nodes} rowKey={(node) => node.node_id} />
                    ) : (
                        grouped(nodes, "datacenter").map(([datacenter, there]) => (
                            <Stack key={datacenter} spacing={1}>
                                <Typography variant="h3">Datacenter {datacenter}</Typography>
                                <Tiles
                                    minimum={300}
                                    sx={{ gridTemplateColumns: "repeat(auto-fit, minmax(min(300px, 100%), 1fr))" }}
                                >
                                    {grouped(there, "rack").map(([rack, members]) => (
                                        <Stack
                                            key={rack}
                                            spacing={1}
                                            sx={{ p: 1, bgcolor: "background.default", borderRadius: 1 }}
                                        >
                                            <Hint as="h4" sx={{ m: 0 }}>
                                                Rack {rack}
                                            </Hint>
                                            {members.map((node) => (
                                                <NodeCard key={node.node_id} node={node} shards={shards} />
                                            ))}
                                        </Stack>
                                    ))}
                                </Tiles>
                            </Stack>
                        ))
                    )
                }
            </RemoteData>
        </Panel>
    );
}
