import { Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { lazy } from "react";
import { statusQuery } from "@/api/cluster";
import { useRights } from "@/api/rights";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { HealthPanel } from "@/ui/HealthPanel";
import { Queries } from "./Queries";

const MetricCharts = lazy(() => import("./MetricCharts"));

export default function MetricsPage() {
    const { monitor } = useRights();
    const status = useQuery({ ...statusQuery, enabled: monitor });
    return (
        <Stack>
            <Typography variant="h1">Metrics</Typography>
            {monitor && <HealthPanel query={status} />}
            <Queries />
            <ErrorBoundary>{monitor && <MetricCharts />}</ErrorBoundary>
        </Stack>
    );
}
