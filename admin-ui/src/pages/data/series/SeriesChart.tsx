/** A time-series collection as a chart. Its settings are URL parameters. */

import { Button, Link } from "@mui/material";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { refresh } from "@/api/cache";
import type { CollectionPath } from "@/api/catalog";
import { SERIES_MAX } from "@/results/series";
import { Chart, type Point } from "@/ui/Chart";
import { Check, Choice, Input } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { FitToWindow } from "@/ui/FitToWindow";
import { Hint, Row } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { href, setParameters, useParameters } from "@/ui/route";
import { ZoneChoice } from "@/ui/ZoneChoice";
import { type ChartZoom, ZoomButtons } from "@/ui/zoom";
import { count, timeFormat } from "@/values/format";
import type { Range } from "@/values/ranges";
import { fromWallClock, instantOf, LOCAL_ZONE, wallClock, ZONES } from "@/values/times";
import {
    type Overview,
    overviewQuery,
    type SeriesRequest,
    TAG_VALUES_MAX,
    type TagValue,
    windowsQuery,
} from "./source";
import { areDays, LENGTHS, usualLength, WINDOWS_MAX } from "./windows";

const AGGREGATES = ["avg", "min", "max", "sum", "count"];
const LAST_MINUTES = [
    ["15", "Last 15 minutes"],
    ["60", "Last hour"],
    ["360", "Last 6 hours"],
    ["1440", "Last 24 hours"],
    ["10080", "Last 7 days"],
    ["43200", "Last 30 days"],
] as const;
const LINES_AT_FIRST = 6;
const MINUTE = 60_000;

const NO_TAG = "(none)";

/** Names a series in the URL and the legend. A tag that has the very text of `NO_TAG` is quoted. */
const labelOf = (value: TagValue) => (value === NO_TAG ? `"${NO_TAG}"` : (value ?? NO_TAG));
const tagValueOf = (label: string) => (label === NO_TAG ? null : label === labelOf(NO_TAG) ? NO_TAG : label);

type Selection = Omit<SeriesRequest, "window">;

function selectionOf(
    parameters: URLSearchParams,
    { fields, tags, extent, lacksZone }: Overview,
    now: number,
): Selection | Error {
    const field = parameters.get("field") ?? fields[0] ?? "";
    const aggregate = parameters.get("aggregate") ?? "avg";
    // The tag with the most values that still fit into a chart.
    const varying = [...tags].filter(([, values]) => values.length > 1).sort(([, a], [, b]) => b.length - a.length);
    const usual = varying.find(([, values]) => values.length <= SERIES_MAX) ?? varying.at(-1);
    const by = parameters.get("by") ?? usual?.[0] ?? "";
    const values = parameters.has("only")
        ? parameters.getAll("only").map(tagValueOf)
        : (tags.get(by) ?? []).slice(0, LINES_AT_FIRST);
    const last = parameters.get("last");
    const bound = (name: keyof Range) => (parameters.has(name) ? instantOf(parameters.get(name) ?? "") : extent[name]);
    const range =
        last === null ? { from: bound("from"), to: bound("to") } : { from: now - Number(last) * MINUTE, to: now };
    if (!fields.includes(field)) return new Error(`There is no numeric field ${field}.`);
    if (!AGGREGATES.includes(aggregate)) return new Error(`${aggregate} is not one of ${AGGREGATES.join(", ")}.`);
    if (by && !tags.has(by)) return new Error(`There is no tag ${by}.`);
    if (isNaN(new Date(range.from).getTime() + new Date(range.to).getTime()))
        return new Error("The time range is not valid.");
    const zone = lacksZone ? undefined : (parameters.get("zone") ?? LOCAL_ZONE);
    if (zone && !ZONES.includes(zone)) return new Error(`There is no time zone ${zone}.`);
    return { ...range, field, aggregate, tag: by || undefined, values: values.slice(0, SERIES_MAX), zone };
}

/** Why a range cannot be drawn; undefined if it can. */
function obstacleOf({ from, to, window }: SeriesRequest): string | undefined {
    if (from >= to) return "The range has to start before it ends.";
    const windows = Math.ceil((to - from) / window.ms);
    if (windows <= WINDOWS_MAX) return undefined;
    return `This range has ${count(windows)} such windows, and a chart at most ${count(WINDOWS_MAX)}. Choose a longer window or a shorter range.`;
}

/** The zoom is kept apart from the chosen time range, to which a reset returns. */
function zoomOf(parameters: URLSearchParams, bounds: Range): ChartZoom | Error {
    const onChange = (range?: Range) => {
        // Whole seconds, the length of the shortest window.
        const seconds = range ? [Math.floor(range.from / 1000), Math.ceil(range.to / 1000)] : [];
        setParameters({ zoom: seconds.map((second) => new Date(second * 1000).toISOString()) });
    };
    if (!parameters.has("zoom")) return { bounds, onChange };
    const [from = NaN, to = NaN] = parameters.getAll("zoom").map(instantOf);
    return from < to ? { bounds, range: { from, to }, onChange } : new Error("The zoomed range is not valid.");
}

/** Commits on blur or Enter; otherwise each digit of a year would load another range. */
function TimeField({
    label,
    value,
    zone = "UTC",
    onChange,
}: {
    label: string;
    value: number;
    zone?: string;
    onChange: (at: string) => void;
}) {
    const [typed, setTyped] = useState<string>();
    const commit = () => {
        const at = fromWallClock(typed ?? "", zone);
        if (!isNaN(at)) onChange(new Date(at).toISOString());
        setTyped(undefined);
    };
    return (
        <Input
            type="datetime-local"
            label={label}
            slotProps={{ inputLabel: { shrink: true } }}
            value={typed ?? wallClock(value, zone).slice(0, 16)}
            onChange={setTyped}
            onBlur={commit}
            onKeyDown={({ key }) => {
                if (key === "Enter") commit();
            }}
        />
    );
}

function Settings({ overview: { fields, tags }, requested }: { overview: Overview; requested: SeriesRequest }) {
    const parameters = useParameters();
    const last = parameters.has("zoom") ? null : parameters.get("last");
    const isCustom = ["from", "to", "zoom"].some((name) => parameters.has(name));
    const setBound = (name: keyof Range) => (at: string) =>
        setParameters({
            last: [],
            zoom: [],
            from: [new Date(requested.from).toISOString()],
            to: [new Date(requested.to).toISOString()],
            [name]: [at],
        });
    return (
        <Row
            sx={{
                rowGap: 2,
                "& :is(.MuiTextField-root, .MuiAutocomplete-root, .MuiBox-root)": { flexGrow: { xs: 1, sm: 0 } },
            }}
        >
            <Choice
                label="Field"
                value={requested.field}
                options={fields}
                onChange={(field) => setParameters({ field: [field] })}
            />
            <Choice
                label="Aggregate"
                value={requested.aggregate}
                options={AGGREGATES}
                onChange={(one) => setParameters({ aggregate: [one] })}
            />
            <Choice
                label="Window"
                value={parameters.get("window") ?? ""}
                options={[["", "Automatic"], ...LENGTHS.map(({ every, label }) => [every, label] as const)]}
                onChange={(every) => setParameters({ window: every ? [every] : [] })}
            />
            <Choice
                label="Split by"
                value={requested.tag ?? ""}
                options={[["", "(nothing)"], ...tags.keys()]}
                onChange={(by) => setParameters({ by: [by], only: [] })}
            />
            {requested.tag !== undefined && (
                <MultiSelect
                    label="Series"
                    options={[
                        ...new Set([...requested.values, ...(tags.get(requested.tag) ?? []).slice(0, TAG_VALUES_MAX)]),
                    ].map(labelOf)}
                    value={requested.values.map(labelOf)}
                    onChange={(only) => setParameters({ only: only.slice(-SERIES_MAX) })}
                />
            )}
            <Row sx={{ ml: { lg: "auto" }, rowGap: 2 }}>
                <Choice
                    label="Time range"
                    value={last ?? (isCustom ? "custom" : "")}
                    options={[["", "All"], ...LAST_MINUTES, ...(isCustom ? [["custom", "Custom"] as const] : [])]}
                    onChange={(one) => setParameters({ last: one ? [one] : [], from: [], to: [], zoom: [] })}
                />
                <TimeField label="From" value={requested.from} zone={requested.zone} onChange={setBound("from")} />
                <TimeField label="To" value={requested.to} zone={requested.zone} onChange={setBound("to")} />
                <ZoneChoice value={requested.zone} onChange={(zone) => setParameters({ zone: [zone] })} />
            </Row>
        </Row>
    );
}

function Windows({
    place,
    overview,
    requested: wanted,
    onZoom,
}: {
    place: CollectionPath;
    overview: Overview;
    requested: SeriesRequest;
    onZoom: ChartZoom["onChange"];
}) {
    const [asTable, setAsTable] = useState(false);
    const query = useQuery({ ...windowsQuery(place, overview.time, wanted), placeholderData: keepPreviousData });
    return (
        <RemoteData query={query}>
            {({ requested, points }) => {
                const { field, aggregate, tag, values, window, zone } = requested;
                const { from, to } = overview.extent;
                const times = { zone, areDates: areDays(window) };
                const formatTime = timeFormat({ zone, areDates: overview.areDates });
                if (points.length === 0)
                    return (
                        <Hint>
                            No values in this range. The data runs from {formatTime(from)} to {formatTime(to)}.
                        </Hint>
                    );
                const label = `${aggregate} of ${field} per ${window.label}`;
                const series = tag === undefined ? [field] : values.map((value) => `${tag}=${labelOf(value)}`);
                const known = overview.tags.get(tag ?? "")?.length ?? 0;
                const total = known > TAG_VALUES_MAX ? `over ${count(TAG_VALUES_MAX)}` : count(known);
                // The first window may begin before the range.
                const bounds = { from: Math.min(requested.from, Number(points[0]?.x)), to: requested.to };
                const columns: Column<Point>[] = [
                    figures<Point>("Time", ({ x }) => Number(x), timeFormat(times)),
                    ...series.map((name, at) => ({ name, value: ({ exact }: Point) => exact?.[at] })),
                ];
                return (
                    <>
                        {asTable ? (
                            <DataTable
                                label={label}
                                columns={columns}
                                rows={points}
                                height="max(240px, 100vh - 450px)"
                            />
                        ) : (
                            <FitToWindow minHeight={260}>
                                <Chart
                                    joined
                                    fitted
                                    label={label}
                                    series={series}
                                    points={points}
                                    axis="time"
                                    zoom={{ bounds, onChange: onZoom }}
                                    height="100%"
                                    times={times}
                                />
                            </FitToWindow>
                        )}
                        <Row>
                            <Check label="As a table" value={asTable} onChange={setAsTable} />
                            <Hint role="status">
                                {label}
                                {zone && ` in ${zone}`}
                                {overview.time !== undefined && `, by the documents' ${overview.time}`}
                                {known > values.length && `; ${count(values.length)} of ${total} series`}
                            </Hint>
                        </Row>
                    </>
                );
            }}
        </RemoteData>
    );
}

export default function SeriesChart({ place }: { place: CollectionPath }) {
    const parameters = useParameters();
    // A range that ends now advances with each response.
    const query = useQuery({ ...overviewQuery(place), refetchInterval: parameters.has("last") && 30_000 });
    const invalid = (error: Error) => (
        <>
            <ErrorAlert error={error} />
            <Button sx={{ alignSelf: "start" }} href={href("data", place.namespace, place.collection, "chart")}>
                Reset the chart
            </Button>
        </>
    );
    function chart(overview: Overview | null) {
        if (!overview)
            return (
                <Hint>
                    There are no numeric points yet. See the{" "}
                    <Link href={href("data", place.namespace, place.collection, "documents")}>documents</Link>.
                </Hint>
            );
        const chosen = selectionOf(parameters, overview, query.dataUpdatedAt);
        if (chosen instanceof Error) return invalid(chosen);
        const zoom = zoomOf(parameters, chosen);
        if (zoom instanceof Error) return invalid(zoom);
        const range = zoom.range ?? chosen;
        const every = parameters.get("window");
        const window = every
            ? LENGTHS.find((one) => one.every === every)
            : usualLength(range, overview.areDates ?? false);
        if (!window) return invalid(new Error(`There is no window of ${every ?? ""}.`));
        const requested = { ...chosen, ...zoom.range, window };
        const obstacle = obstacleOf(requested);
        return (
            <>
                <Settings overview={overview} requested={requested} />
                <ZoomButtons zoom={zoom} />
                {obstacle ? (
                    <Hint role="alert">{obstacle}</Hint>
                ) : (
                    <Windows onZoom={zoom.onChange} place={place} overview={overview} requested={requested} />
                )}
            </>
        );
    }
    return (
        <Panel title="Chart" actions={<Button onClick={refresh}>Refresh</Button>}>
            <RemoteData query={query}>{chart}</RemoteData>
        </Panel>
    );
}
