/** The moves of a rebalance: as a plan, and with their progress. */

import type { Api } from "@/api/call";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { Progress } from "@/ui/Progress";
import { bytes, counted, duration, portion } from "@/values/format";

type Move = Api["RebalanceMove"];
type Job = Api["Rebalance"];

const route = ({ source, target }: Move) => `${source} → ${target}`;

/** The total is an estimate, so only a finished move shows as complete. */
export function completion({ state, copied_bytes, total_bytes }: Move | Job): number {
    return state === "done" ? 1 : Math.min(copied_bytes / Math.max(total_bytes, 1), 0.99);
}

export const copied = ({ copied_bytes, total_bytes }: Move | Job) => `${bytes(copied_bytes)} of ${bytes(total_bytes)}`;

function described({ state, phase, waiting_for, error }: Move, job: Job): string {
    if (error) return `${state}: ${error}`;
    if (waiting_for) return `waits for ${waiting_for}`;
    if (state !== "running") return state;
    if (job.state === "running") return phase ?? state;
    return phase ? `${job.state} (${phase})` : job.state;
}

function withTenants(move: Move): string {
    const { namespaces } = move;
    if (!namespaces) return route(move);
    return `${route(move)} (${namespaces.length > 2 ? counted(namespaces.length, "namespace") : namespaces.join(", ")})`;
}

const ROUTE: Column<Move> = { name: "Move", value: withTenants };
const KEYS = figures<Move>("Keys", ({ share }) => share, portion);
const PLAN = [ROUTE, KEYS, figures<Move>("Size", ({ total_bytes }) => total_bytes, bytes)];

export function Plan({ plan: { moves, total_bytes, status } }: { plan: Job }) {
    if (moves.length === 0) return <span role="status">There is {status}.</span>;
    return (
        <>
            <span role="status">
                The plan has {counted(moves.length, "move")} and copies about {bytes(total_bytes)}.
            </span>
            <DataTable label="Planned moves" columns={PLAN} rows={moves} pageSize={8} />
        </>
    );
}

export function Moves({ job }: { job: Job }) {
    const columns: Column<Move>[] = [
        ROUTE,
        { name: "Progress", cell: (move) => <Progress label={route(move)} share={completion(move)} /> },
        { name: "Copied", cell: copied },
        figures("Time left", ({ eta_s }) => eta_s, duration),
        KEYS,
        { name: "State", value: (move) => described(move, job), cell: (move) => described(move, job), wraps: true },
    ];
    return <DataTable label="Moves" columns={columns} rows={job.moves} pageSize={10} />;
}
