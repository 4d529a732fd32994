import { useState } from "react";
import { Chart } from "@/ui/Chart";
import { Choice } from "@/ui/controls";
import { FitToWindow } from "@/ui/FitToWindow";
import { Hint, Row } from "@/ui/layout";
import { usePage } from "@/ui/Pager";
import { MultiSelect } from "@/ui/MultiSelect";
import { ZoneChoice } from "@/ui/ZoneChoice";
import { ZoomButtons } from "@/ui/zoom";
import { count } from "@/values/format";
import type { Range } from "@/values/ranges";
import type { Result } from "@/workspace/runs";
import { SERIES_MAX, seriesOf, timeDisplayOf, usualAxis, usualSplit } from "./series";
import { attributes, scaleOf } from "./shapes";

const POINTS_MAX = 5000;

export default function ChartView({ result }: { result: Result }) {
    const [rows, pager] = usePage(result.rows, POINTS_MAX, "rows");
    const [wanted, setWanted] = useState<{
        along?: string;
        values?: string[];
        split?: string[];
        kind?: "lines" | "bars";
        zone?: string;
    }>({});
    const [zoomed, setZoomed] = useState<{ scope: string; range?: Range }>();
    const all = attributes(rows, result.columns);
    const numbers = all.filter((one) => scaleOf(one, rows) === "number");
    if (numbers.length === 0)
        return (
            <>
                <Hint>A chart needs rows with numbers in them.</Hint>
                {pager}
            </>
        );

    const along = wanted.along === undefined ? usualAxis(all, rows) : all.find(({ name }) => name === wanted.along);
    const series = wanted.values
        ? numbers.filter(({ name }) => wanted.values?.includes(name))
        : numbers.filter((one) => one !== along).slice(0, 3);
    const names = series.map(({ name }) => name);
    const axis = along ? scaleOf(along, rows) : "number";
    const kind = wanted.kind ?? (axis === "category" ? "bars" : "lines");
    const others = all.filter((one) => one !== along && !series.includes(one));
    const split = wanted.split
        ? others.filter(({ name }) => wanted.split?.includes(name))
        : usualSplit(others, along, rows);
    const drawn = seriesOf(rows, { along, axis, values: series, split });
    const times = along && axis === "time" ? timeDisplayOf(along, rows, wanted.zone) : undefined;
    const bounds = { from: Number(drawn.points[0]?.x), to: Number(drawn.points.at(-1)?.x) };
    // Another axis or page starts unzoomed.
    const scope = JSON.stringify([along?.name, bounds]);
    const zoom =
        axis !== "category" && kind === "lines" && bounds.from < bounds.to
            ? {
                  bounds,
                  range: zoomed?.scope === scope ? zoomed.range : undefined,
                  onChange: (range?: Range) => setZoomed({ scope, range }),
              }
            : undefined;
    return (
        <>
            <Row sx={{ rowGap: 2 }}>
                <Choice
                    label="Along"
                    value={along?.name ?? ""}
                    options={[["", "(row)"], ...all.map(({ name }) => name)]}
                    onChange={(name) => setWanted({ ...wanted, along: name })}
                />
                <MultiSelect
                    label="Values"
                    options={numbers.map(({ name }) => name)}
                    value={names}
                    onChange={(values) => setWanted({ ...wanted, values })}
                />
                <MultiSelect
                    label="Split by"
                    options={others.map(({ name }) => name)}
                    value={split.map(({ name }) => name)}
                    onChange={(by) => setWanted({ ...wanted, split: by })}
                />
                <Choice
                    label="As"
                    value={kind}
                    options={["lines", "bars"]}
                    onChange={(chosen) => setWanted({ ...wanted, kind: chosen })}
                />
                {times && <ZoneChoice value={times.zone} onChange={(zone) => setWanted({ ...wanted, zone })} />}
            </Row>
            {zoom && <ZoomButtons zoom={zoom} />}
            <FitToWindow minHeight={260}>
                <Chart
                    zoom={zoom}
                    label={`${names.join(", ")} by ${along?.name ?? "row"}`}
                    series={drawn.names}
                    points={drawn.points}
                    joined={split.length > 0}
                    axis={axis}
                    times={times}
                    bars={kind === "bars"}
                    height="100%"
                />
            </FitToWindow>
            {drawn.total > SERIES_MAX && (
                <Hint>
                    The first {SERIES_MAX} of {count(drawn.total)} series are drawn.
                </Hint>
            )}
            {result.hasMore && <Hint>Only the loaded rows are drawn: further rows may hold further series.</Hint>}
            {pager}
        </>
    );
}
