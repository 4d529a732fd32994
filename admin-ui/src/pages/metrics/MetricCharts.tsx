import { Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { memo, useState } from "react";
import type { Api } from "@/api/call";
import { RemoteData, MissingNodes } from "@/ui/RemoteData";
import { Chart, type Point } from "@/ui/Chart";
import { Check, Choice } from "@/ui/controls";
import { DataTable, figures } from "@/ui/DataTable";
import { Hint, Tiles } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { ZoomButtons } from "@/ui/zoom";
import { bytes, duration, approximate, formatTime } from "@/values/format";
import type { Range } from "@/values/ranges";
import { pointsOf } from "./history";
import { historyQuery, LIVE_MINUTES } from "./historyQuery";

const SPANS = [
    [String(LIVE_MINUTES), "15 minutes, live"],
    ["60", "1 hour"],
    ["360", "6 hours"],
    ["1440", "24 hours"],
    ["10080", "7 days"],
] as const;

const milliseconds = (value: number) => duration(value / 1000);

/** By subject: the title of each metric, its name in the history, and its unit. */
const SUBJECTS = {
    Requests: [
        ["Requests a second", "requests_per_s", approximate],
        ["Errors a second", "errors_per_s", approximate],
        ["Queries at once", "queries", approximate],
        ["Latency, median", "p50_ms", milliseconds],
        ["Latency, p95", "p95_ms", milliseconds],
        ["Latency, p99", "p99_ms", milliseconds],
    ],
    "Writes and disks": [
        ["Disk sync, p99", "fsync_p99_ms", milliseconds],
        ["Replication lag in entries", "lag_entries", approximate],
        ["Writes waiting", "writes_waiting", approximate],
        ["Disk free", "disk_free_bytes", bytes],
    ],
    Processes: [
        ["CPU in cores", "cpu_cores", approximate],
        ["Memory", "rss_bytes", bytes],
        ["Connections", "connections", approximate],
        ["Event loop lag, p99", "event_loop_lag_p99_ms", milliseconds],
    ],
} as const;
type Subject = keyof typeof SUBJECTS;

const HEIGHT = 200;

const ChartGrid = memo(function ChartGrid({
    history,
    subject,
    asTables,
}: {
    history: Api["AdminHistory"];
    subject: Subject;
    asTables: boolean;
}) {
    const [range, setRange] = useState<Range>();
    const series = history.nodes.map(({ node_id }) => node_id);
    if (history.nodes.every(({ timestamps }) => timestamps.length === 0))
        return (
            <Hint>
                No metrics yet. For this time range a node samples them every {duration(history.step_ms / 1000)}.
            </Hint>
        );
    // All metrics are sampled at the same times, so their charts zoom together.
    const times = pointsOf(history, "requests_per_s").map(({ x }) => Number(x));
    const bounds = { from: Math.min(...times), to: Math.max(...times) };
    const zoom = !asTables && bounds.from < bounds.to ? { bounds, range, onChange: setRange } : undefined;
    return (
        <>
            {zoom && <ZoomButtons zoom={zoom} />}
            <Tiles minimum={400}>
                {SUBJECTS[subject].map(([title, name, formatValue]) => {
                    const points = pointsOf(history, name);
                    const columns = [
                        figures<Point>("Time", ({ x }) => Number(x), formatTime),
                        ...series.map((node, at) => figures<Point>(node, ({ values }) => values[at], formatValue)),
                    ];
                    return (
                        <Stack key={name} spacing={1}>
                            <Typography variant="h3">{title}</Typography>
                            {asTables ? (
                                <DataTable label={title} columns={columns} rows={points.toReversed()} pageSize={10} />
                            ) : (
                                <Chart
                                    label={title}
                                    series={series}
                                    points={points}
                                    axis="time"
                                    zoom={zoom}
                                    height={HEIGHT}
                                    formatValue={formatValue}
                                />
                            )}
                        </Stack>
                    );
                })}
            </Tiles>
        </>
    );
});

export default function MetricCharts() {
    const [minutes, setMinutes] = useState<string>(SPANS[0][0]);
    const [subject, setSubject] = useState<Subject>("Requests");
    const [asTables, setAsTables] = useState(false);
    const [paused, setPaused] = useState<Api["AdminHistory"]>();
    const query = useQuery(historyQuery(Number(minutes)));
    const actions = (
        <>
            <Check
                label="Pause"
                value={Boolean(paused)}
                onChange={(pause) => setPaused(pause ? query.data : undefined)}
            />
            <Check label="As tables" value={asTables} onChange={setAsTables} />
            <Choice
                label="Subject"
                value={subject}
                options={Object.keys(SUBJECTS) as Subject[]}
                onChange={setSubject}
            />
            <Choice label="Span" value={minutes} options={SPANS} disabled={Boolean(paused)} onChange={setMinutes} />
        </>
    );
    return (
        <Panel title="Figures" actions={actions}>
            <RemoteData live query={query}>
                {(history) => (
                    <>
                        <MissingNodes nodes={history.missing} />
                        <ChartGrid key={minutes} history={paused ?? history} subject={subject} asTables={asTables} />
                    </>
                )}
            </RemoteData>
        </Panel>
    );
}
