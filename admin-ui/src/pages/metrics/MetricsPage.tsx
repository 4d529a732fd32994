import { Alert, Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { lazy } from "react";
import { nodesQuery, statusQuery } from "@/api/cluster";
import { useRights } from "@/api/rights";
import { RemoteData } from "@/ui/RemoteData";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { Panel } from "@/ui/Panel";
import { counted, approximate } from "@/values/format";
import { findingsOf, mixedReleases, requestsPerSecond } from "./findings";
import { historyQuery, LIVE_MINUTES } from "./historyQuery";
import { Queries } from "./Queries";

const MetricCharts = lazy(() => import("./MetricCharts"));

function Findings() {
    const status = useQuery(statusQuery);
    const { data: members = [] } = useQuery(nodesQuery);
    const { data: history } = useQuery(historyQuery(LIVE_MINUTES));
    return (
        <Panel title="Findings">
            <RemoteData query={status}>
                {({ findings, nodes, shards, unreachable = [] }) => {
                    const all = [...findings, ...mixedReleases(members), ...(history ? findingsOf(history) : [])];
                    return (
                        <>
                            {all.length === 0 && !status.error && (
                                <Alert severity="success" role="note">
                                    Nothing needs your attention.
                                </Alert>
                            )}
                            {all.map((finding) => (
                                <Alert key={finding} severity={shards.down ? "error" : "warning"} role="note">
                                    {finding}
                                </Alert>
                            ))}
                            <span>
                                Answering: {nodes.total - unreachable.length} of {counted(nodes.total, "node")}.
                                Healthy: {shards.healthy} of {counted(shards.total, "shard")}.
                                {history &&
                                    ` Requests a second in the last minute: ${approximate(requestsPerSecond(history))}.`}
                            </span>
                        </>
                    );
                }}
            </RemoteData>
        </Panel>
    );
}

export default function MetricsPage() {
    const { monitor } = useRights();
    return (
        <Stack>
            <Typography variant="h1">Metrics</Typography>
            {monitor && <Findings />}
            <Queries />
            <ErrorBoundary>{monitor && <MetricCharts />}</ErrorBoundary>
        </Stack>
    );
}
