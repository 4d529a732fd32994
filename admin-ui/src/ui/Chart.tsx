import { Bar, CartesianGrid, ComposedChart, Legend, Line, Tooltip, XAxis, YAxis } from "recharts";
import { abbreviate, count, moment } from "@/values/format";
import { INK, seriesColor } from "./theme";

export interface Point {
    x: number | string;
    /** One for each series; null is a gap. */
    values: (number | null)[];
}

interface Props {
    label: string;
    series: readonly string[];
    points: Point[];
    axis: "category" | "number" | "time";
    bars?: boolean;
    /** The series have their own times, so a line continues where it has no value. */
    joined?: boolean;
    /** The value axis need not start at zero. */
    fitted?: boolean;
    height: number;
    words?: (value: number) => string;
}

// Lines differ by more than their color.
const DASHES = [undefined, "7 3", "2 3", "10 3 2 3", "4 6"];
const HOUR_MS = 3_600_000;
const TICK = { fill: INK.faint, fontSize: 12 };

function clock(spanMs: number): Intl.DateTimeFormat {
    if (spanMs > 240 * HOUR_MS) return new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });
    const weekday = spanMs > 24 * HOUR_MS ? "short" : undefined;
    const second = spanMs < HOUR_MS / 12 ? "2-digit" : undefined;
    return new Intl.DateTimeFormat(undefined, {
        weekday,
        hour: "2-digit",
        minute: "2-digit",
        second,
        hourCycle: "h23",
    });
}

export function Chart({ label, series, points, axis, bars, joined, fitted, height, words = count }: Props) {
    const time = axis === "time" ? clock(Number(points.at(-1)?.x) - Number(points[0]?.x)) : undefined;
    const scaled = axis !== "category" && !bars;
    const lengths = series.map((_, at) => points.filter(({ values }) => typeof values[at] === "number").length);
    return (
        <ComposedChart
            responsive
            data={points}
            style={{ width: "100%", height }}
            margin={{ top: 8, right: 16 }}
            aria-label={label}
        >
            <CartesianGrid stroke={INK.line} vertical={false} />
            <XAxis
                dataKey="x"
                type={scaled ? "number" : "category"}
                domain={scaled ? ["dataMin", "dataMax"] : undefined}
                tick={TICK}
                stroke={INK.faint}
                minTickGap={16}
                tickFormatter={(x: number) => time?.format(x) ?? abbreviate(x, 18)}
            />
            <YAxis
                width={72}
                domain={fitted ? ["auto", "auto"] : undefined}
                tick={TICK}
                axisLine={false}
                tickLine={false}
                tickFormatter={(value: number) => words(value)}
            />
            <Tooltip
                isAnimationActive={false}
                contentStyle={{ background: INK.paper, borderColor: INK.line, borderRadius: 6 }}
                formatter={(value) => words(Number(value))}
                labelFormatter={(x) => (time ? moment(Number(x)) : x)}
            />
            <Legend itemSorter={null} iconType={bars ? "square" : "plainline"} iconSize={bars ? 12 : 22} />
            {series.map((name, at) => {
                const shared = { name, dataKey: `values.${at}`, isAnimationActive: false };
                // A point between two gaps has no line to be seen by.
                const dot = ({ cx, cy, index }: { cx?: number; cy?: number; index: number }) => {
                    const [before, here, after] = [-1, 0, 1].map(
                        (step) => typeof points[index + step]?.values[at] === "number",
                    );
                    const isAlone = joined ? lengths[at] === 1 : !before && !after;
                    return here && isAlone ? <circle key={index} cx={cx} cy={cy} r={2} fill={seriesColor(at)} /> : null;
                };
                return bars ? (
                    <Bar key={at} {...shared} fill={seriesColor(at)} maxBarSize={56} />
                ) : (
                    <Line
                        key={at}
                        {...shared}
                        stroke={seriesColor(at)}
                        strokeWidth={2}
                        strokeDasharray={DASHES[at % DASHES.length]}
                        dot={dot}
                        connectNulls={joined}
                    />
                );
            })}
        </ComposedChart>
    );
}
