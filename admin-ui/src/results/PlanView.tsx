import { Box, Chip } from "@mui/material";
import type { Api } from "@/api/call";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { Hint } from "@/ui/layout";
import { THEME_COLORS } from "@/ui/theme";
import { abbreviate, count, duration } from "@/values/format";
import { describeRouting } from "./routing";

type Step = Api["QueryStep"];

const INDENT = 18;

function Branch({ depth, operation, text }: Step) {
    return (
        <Box
            sx={{
                pl: `${depth * INDENT}px`,
                py: "8px",
                my: "-6px",
                minWidth: 280,
                background: `repeating-linear-gradient(to right, ${THEME_COLORS.faint} 0 1px, transparent 1px ${INDENT}px) 4px 0 / ${depth * INDENT}px no-repeat`,
            }}
        >
            <span className="unseen">Level {depth + 1}: </span>
            <code>
                <b style={{ color: THEME_COLORS.accent }}>{operation}</b> {abbreviate(text, 400)}
            </code>
        </Box>
    );
}

const COLUMNS: Column<Step>[] = [
    { name: "Step", wraps: true, cell: (step) => <Branch {...step} /> },
    figures("Estimated rows", (step) => step.rows_estimated, count),
    figures("Real rows", (step) => step.rows, count),
    figures("Time so far", (step) => step.time_s, duration),
    {
        name: "How",
        wraps: true,
        cell: (step) => (
            <>
                {step.full_scan && <Chip color="warning" label="full scan" />} {step.note}
                {step.runtime_changes?.map((change) => (
                    <div key={change}>
                        <Chip color="warning" label="at run time" /> {change}
                    </div>
                ))}
                {step.unused_indexes && (
                    <details open={step.full_scan}>
                        <summary>Unused indexes</summary>
                        {step.unused_indexes.map(({ index, reason }) => (
                            <div key={index}>
                                <code>{index}</code> {reason}
                            </div>
                        ))}
                    </details>
                )}
            </>
        ),
    },
];

export function PlanView({ plan: { steps, rules, collections, routing } }: { plan: Api["QueryPlan"] }) {
    const written = collections.filter(({ access }) => access === "write").map(({ name }) => name);
    const routed = describeRouting(routing);
    return (
        <>
            {routed && <span>Routing: {routed}</span>}
            <DataTable label="Plan" columns={COLUMNS} rows={steps} sortable={false} />
            <Hint>
                {rules.length > 0 && `Optimizer rules: ${rules.join(", ")}. `}
                {written.length > 0
                    ? `When it is run, this query writes to ${written.join(", ")}.`
                    : steps.every(({ rows }) => rows === undefined) &&
                      "Profile runs the query and counts the real rows."}
            </Hint>
        </>
    );
}
