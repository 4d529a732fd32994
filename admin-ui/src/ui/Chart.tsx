import {
    Bar,
    CartesianGrid,
    ComposedChart,
    Curve,
    type CurveProps,
    getNiceTickValues,
    Legend,
    Line,
    Tooltip,
    XAxis,
    YAxis,
} from "recharts";
import { abbreviate, tickLabel, timeFormat } from "@/values/format";
import { timesAfterGaps } from "@/values/gaps";
import type { Range } from "@/values/ranges";
import { LOCAL_ZONE, type TimeDisplay } from "@/values/times";
import { THEME_COLORS, seriesColor } from "./theme";
import { type ChartZoom, DragToZoom } from "./zoom";

export interface Point {
    x: number | string;
    /** One for each series; null is a gap. */
    values: (number | null)[];
    /** The same values with all their digits, where they are users' data. */
    exact?: unknown[];
}

interface Props {
    label: string;
    series: readonly string[];
    points: Point[];
    axis: "category" | "number" | "time";
    bars?: boolean;
    /** The series have their own times, so a null alone does not interrupt a line. */
    joined?: boolean;
    /** The value axis need not start at zero. */
    fitted?: boolean;
    /** For lines along numbers or times. */
    zoom?: ChartZoom;
    height: number | "100%";
    /** For measurements, which may be rounded. */
    formatValue?: (value: number) => string;
    times?: TimeDisplay;
}

// Lines differ by more than their color.
const DASHES = [undefined, "7 3", "2 3", "10 3 2 3", "4 6"];
const HOUR_MS = 3_600_000;
const [AXIS_WIDTH_MIN, CHARACTER_WIDTH, RIGHT_MARGIN] = [72, 7.5, 16];
const VALUE_TICKS = 5;
const LOCAL_TIMES: TimeDisplay = { zone: LOCAL_ZONE };
const BREAK = { x: null, y: null };
const TICK = { fill: THEME_COLORS.faint, fontSize: 12 };

function clock(spanMs: number, { zone = "UTC", areDates }: TimeDisplay): Intl.DateTimeFormat {
    if (areDates || spanMs > 240 * HOUR_MS)
        return new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeZone: zone });
    return new Intl.DateTimeFormat(undefined, {
        ...(spanMs >= 24 * HOUR_MS && { month: "short", day: "numeric" }),
        hour: "2-digit",
        minute: "2-digit",
        second: spanMs < HOUR_MS / 6 ? "2-digit" : undefined,
        fractionalSecondDigits: spanMs < 10_000 ? 3 : undefined,
        hourCycle: "h23",
        timeZone: zone,
    });
}

/** Round numbers that span the values. */
function valueTicks(points: Point[], fitted?: boolean): number[] {
    let [low, high] = fitted ? [Infinity, -Infinity] : [0, 0];
    for (const value of points.flatMap(({ values }) => values))
        if (value !== null) [low, high] = [Math.min(low, value), Math.max(high, value)];
    return getNiceTickValues(
        low > high || (low === 0 && high === 0) ? [0, 1] : [low, high],
        VALUE_TICKS,
        true,
        "snap125",
    );
}

/** Up to eight of the dates, because a mark between two would repeat a label. */
function dateTicks(points: Point[], { from, to }: Range): number[] {
    const dates = [...new Set(points.map(({ x }) => Number(x)))].filter((x) => x >= from && x <= to);
    return dates.filter((_, at) => at % Math.ceil(dates.length / 8) === 0);
}

/** The unbroken stretches of one series, as positions in `points`. */
function segmentsOf(points: Point[], line: number, { axis, joined }: Pick<Props, "axis" | "joined">): number[][] {
    const readings = points.flatMap(({ x, values }, at) =>
        typeof values[line] === "number" ? { x: Number(x), at } : [],
    );
    const resumed = timesAfterGaps(axis === "time" ? readings.map(({ x }) => x) : []);
    const segments: number[][] = [];
    readings.forEach(({ x, at }, position) => {
        const before = readings[position - 1];
        if (!before || (resumed.has(x) && before.x !== x) || (!joined && before.at !== at - 1)) segments.push([]);
        segments.at(-1)?.push(at);
    });
    return segments;
}

export function Chart(props: Props) {
    const { label, series, points, axis, bars, joined, fitted, zoom, height, formatValue, times = LOCAL_TIMES } = props;
    const shown = zoom?.range ?? zoom?.bounds ?? { from: Number(points[0]?.x), to: Number(points.at(-1)?.x) };
    const time = axis === "time" ? clock(shown.to - shown.from, times) : undefined;
    const fullTime = timeFormat(times);
    const ticks = valueTicks(points, fitted);
    const formatTick = formatValue ?? tickLabel;
    const axisWidth = Math.max(AXIS_WIDTH_MIN, ...ticks.map((tick) => (formatTick(tick).length + 2) * CHARACTER_WIDTH));
    const scaled = axis !== "category" && !bars;
    const chart = (
        <ComposedChart
            responsive
            data={points}
            style={{ width: "100%", height }}
            margin={{ top: 8, right: RIGHT_MARGIN }}
            aria-label={label}
        >
            <CartesianGrid stroke={THEME_COLORS.line} vertical={false} />
            <XAxis
                dataKey="x"
                type={scaled ? "number" : "category"}
                domain={zoom ? [shown.from, shown.to] : scaled ? ["dataMin", "dataMax"] : undefined}
                allowDataOverflow={zoom !== undefined}
                tick={TICK}
                stroke={THEME_COLORS.faint}
                minTickGap={16}
                ticks={scaled && time && times.areDates ? dateTicks(points, shown) : undefined}
                tickFormatter={(x: number) =>
                    time?.format(x) ?? abbreviate(scaled && !Number.isInteger(x) ? Number(x.toPrecision(14)) : x, 18)
                }
            />
            <YAxis
                width={axisWidth}
                ticks={ticks}
                domain={[ticks[0] ?? 0, ticks.at(-1) ?? 1]}
                tick={TICK}
                axisLine={false}
                tickLine={false}
                tickFormatter={(value: number) => formatTick(value)}
            />
            <Tooltip
                isAnimationActive={false}
                contentStyle={{ background: THEME_COLORS.paper, borderColor: THEME_COLORS.line, borderRadius: 6 }}
                formatter={(value, _, { payload, dataKey }) =>
                    formatValue?.(Number(value)) ??
                    abbreviate((payload as Point).exact?.[Number(String(dataKey).split(".")[1])] ?? value)
                }
                labelFormatter={(x) => (time ? fullTime(Number(x)) : x)}
            />
            <Legend itemSorter={null} iconType={bars ? "square" : "plainline"} iconSize={bars ? 12 : 22} />
            {series.map((name, at) => {
                const shared = { name, dataKey: `values.${at}`, isAnimationActive: false };
                if (bars) return <Bar key={at} {...shared} fill={seriesColor(at)} maxBarSize={56} />;
                const segments = segmentsOf(points, at, { axis, joined });
                const shape = (curve: CurveProps) => (
                    <Curve
                        {...curve}
                        points={segments.flatMap((segment) => [
                            ...segment.map((index) => curve.points?.[index] ?? BREAK),
                            BREAK,
                        ])}
                    />
                );
                // A point between two gaps has no line, so it needs a dot.
                const isolated = new Set(segments.filter(({ length }) => length === 1).flat());
                const dot = ({ cx, cy, index }: { cx?: number; cy?: number; index: number }) =>
                    isolated.has(index) ? <circle key={index} cx={cx} cy={cy} r={2} fill={seriesColor(at)} /> : null;
                return (
                    <Line
                        key={at}
                        {...shared}
                        stroke={seriesColor(at)}
                        strokeWidth={2}
                        strokeDasharray={DASHES[at % DASHES.length]}
                        dot={dot}
                        shape={shape}
                    />
                );
            })}
        </ComposedChart>
    );
    if (!zoom) return chart;
    return (
        <DragToZoom shown={shown} left={axisWidth} right={RIGHT_MARGIN} onChange={zoom.onChange}>
            {chart}
        </DragToZoom>
    );
}
