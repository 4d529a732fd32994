import { useState } from "react";
import { Chart, type Point } from "@/ui/Chart";
import { Choice } from "@/ui/controls";
import { Hint, Row } from "@/ui/layout";
import { usePage } from "@/ui/Pager";
import { MultiSelect } from "@/ui/MultiSelect";
import { isNumber } from "@/values/json";
import { abbreviate } from "@/values/format";
import type { Result } from "@/workspace/runs";
import { attributes, scaleOf } from "./shapes";

const POINTS_MAX = 1000;

export default function ChartView({ result }: { result: Result }) {
    const [rows, pager] = usePage(result.rows, POINTS_MAX, "rows");
    const [wanted, want] = useState<{ along?: string; values?: string[]; kind?: "lines" | "bars" }>({});
    const all = attributes(rows);
    const numbers = all.filter((one) => scaleOf(one, rows) === "number");
    if (numbers.length === 0)
        return (
            <>
                <Hint>A chart needs rows with numbers in them.</Hint>
                {pager}
            </>
        );

    const along = wanted.along === undefined && all.length > 1 ? all[0] : all.find(({ name }) => name === wanted.along);
    const series = wanted.values
        ? numbers.filter(({ name }) => wanted.values?.includes(name))
        : numbers.filter((one) => one !== along).slice(0, 3);
    const names = series.map(({ name }) => name);
    const axis = along ? scaleOf(along, rows) : "number";
    const kind = wanted.kind ?? (axis === "category" ? "bars" : "lines");
    const points = rows.flatMap((row, at): Point[] => {
        const x = along ? along.value(row) : at + 1;
        const values = series.map(({ value }) => (isNumber(value(row)) ? Number(value(row)) : null));
        if (axis === "category") return [{ x: abbreviate(x), values }];
        return x === null || x === undefined ? [] : [{ x: typeof x === "string" ? Date.parse(x) : Number(x), values }];
    });
    if (axis !== "category") points.sort((a, b) => Number(a.x) - Number(b.x));
    return (
        <>
            <Row>
                <Choice
                    label="Along"
                    value={along?.name ?? ""}
                    options={[["", "(row)"], ...all.map(({ name }) => name)]}
                    onChange={(name) => want({ ...wanted, along: name })}
                />
                <MultiSelect
                    label="Values"
                    options={numbers.map(({ name }) => name)}
                    value={names}
                    onChange={(values) => want({ ...wanted, values })}
                />
                <Choice
                    label="As"
                    value={kind}
                    options={["lines", "bars"]}
                    onChange={(chosen) => want({ ...wanted, kind: chosen })}
                />
            </Row>
            <Chart
                label={`${names.join(", ")} by ${along?.name ?? "row"}`}
                series={names}
                points={points}
                axis={axis}
                bars={kind === "bars"}
                height={340}
            />
            {pager}
        </>
    );
}
