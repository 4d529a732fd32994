import { Alert, AlertTitle, Box, Chip, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { WriteButton } from "@/ui/controls";
import { Hint, Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { Progress } from "@/ui/Progress";
import { RemoteData } from "@/ui/RemoteData";
import { bytes, count, counted, duration, formatTime } from "@/values/format";
import { completion, copied, Moves } from "./Moves";
import { AddDialog, MergeDialog, RebalanceDialog, RemoveDialog, RollbackDialog, SplitDialog } from "./resharding";
import { CancelDialog, PaceDialog, PauseDialog, ResumeDialog } from "./steering";

type Job = Api["Rebalance"];
type Action = keyof typeof DIALOGS;

const DIALOGS = {
    "Add shards": AddDialog,
    Split: SplitDialog,
    Merge: MergeDialog,
    Remove: RemoveDialog,
    Rebalance: RebalanceDialog,
    Pause: PauseDialog,
    Resume: ResumeDialog,
    "Change pace": PaceDialog,
    Cancel: CancelDialog,
    "Roll back": RollbackDialog,
};
const STEERING: Partial<Record<Job["state"], Action[]>> = {
    running: ["Pause", "Change pace", "Cancel"],
    paused: ["Resume", "Change pace", "Cancel"],
    failed: ["Resume", "Change pace", "Cancel", "Roll back"],
    done: ["Roll back"],
    canceled: ["Roll back"],
};
const COLORS: Partial<Record<Job["state"], "primary" | "warning" | "success" | "error">> = {
    running: "primary",
    paused: "warning",
    done: "success",
    failed: "error",
};
const KINDS = {
    rebalance: "evening out",
    automatic: "started automatically",
    split: "splitting a shard",
    merge: "merging two shards",
    remove: "removing a shard",
    rollback: "rolling back",
    move: "moving a namespace",
};
const ACTIVE_POLL_MS = 1000;

const isActive = (job?: Job) => job?.state === "running" || job?.state === "paused" || job?.state === "canceling";
const steeringOf = ({ state, moves }: Job) =>
    (STEERING[state] ?? []).filter((action) => action !== "Roll back" || moves.some((move) => move.state === "done"));
const joined = (...parts: (string | false | undefined)[]) => parts.filter(Boolean).join(" · ");

function JobView({ job, buttons }: { job: Job; buttons: ReactNode }) {
    const { state, moves, kind = "rebalance", max_bytes_per_s: limit, started_at, ended_at, eta_s } = job;
    const done = moves.filter((move) => move.state === "done").length;
    return (
        <>
            <Row>
                <Typography variant="h3">
                    Rebalance {job.rebalance_id}: {KINDS[kind]} {kind === "rebalance" && job.by}
                </Typography>
                <Chip role="status" label={state} color={COLORS[state]} />
                <Box sx={{ ml: "auto" }}>{buttons}</Box>
            </Row>
            {job.reason && <span>Why: {job.reason}.</span>}
            {job.error && (
                <Alert severity="error">
                    <AlertTitle>{job.error}</AlertTitle>
                    The data of a failed move stays in its source shard.{" "}
                    {state === "failed" && "Resume tries it again."}
                </Alert>
            )}
            {moves.length > 0 ? (
                <>
                    <Progress label="All moves" share={completion(job)} />
                    <span>
                        {joined(
                            `${count(done)} of ${counted(moves.length, "move")} done`,
                            `${copied(job)} copied`,
                            eta_s !== undefined && `about ${duration(eta_s)} left`,
                        )}
                    </span>
                    <Moves job={job} />
                </>
            ) : (
                <span>There was {job.status}.</span>
            )}
            <Hint>
                {joined(
                    `Mode: ${job.mode ?? "gradual"}`,
                    limit ? `at most ${bytes(limit)}/s` : "no rate limit",
                    started_at && `started ${formatTime(started_at)}`,
                    ended_at && `ended ${formatTime(ended_at)}`,
                )}
            </Hint>
        </>
    );
}

export function Rebalancing({ shards }: { shards: string[] }) {
    const query = useQuery({
        queryKey: ["rebalance"],
        queryFn: () => call("get", "/api/admin/rebalance", {}),
        refetchInterval: ({ state }) => (isActive(state.data) ? ACTIVE_POLL_MS : POLL_MS),
    });
    // The dialog state lives here, because a button may unmount while its dialog is open.
    const [opened, open] = useState<Action>();
    const Dialog = opened && DIALOGS[opened];
    const { data: job } = query;
    const blocked = !job || isActive(job);
    const opens = (action: Action) => ({ children: action, onClick: () => open(action) });
    const { operate } = useRights();
    const actions = operate && (
        <>
            <WriteButton aria-haspopup="dialog" disabled={!job} {...opens("Add shards")} />
            <WriteButton aria-haspopup="dialog" disabled={blocked} {...opens("Split")} />
            <WriteButton aria-haspopup="dialog" disabled={blocked} {...opens("Merge")} />
            {/* A shard without keys can be removed beside a rebalance. */}
            <WriteButton aria-haspopup="dialog" disabled={!job} {...opens("Remove")} />
            <WriteButton aria-haspopup="dialog" disabled={blocked} variant="outlined" {...opens("Rebalance")} />
        </>
    );
    return (
        <Panel title="Rebalancing" actions={actions}>
            <RemoteData query={query}>
                {(last) =>
                    last.state === "idle" ? (
                        <span>There has been no rebalance so far.</span>
                    ) : (
                        <JobView
                            job={last}
                            // Keyed by position, so that the focus stays when Pause becomes Resume.
                            buttons={(operate ? steeringOf(last) : []).map((action, at) => (
                                <WriteButton key={at} aria-haspopup="dialog" {...opens(action)} />
                            ))}
                        />
                    )
                }
            </RemoteData>
            {Dialog && job && <Dialog job={job} shards={shards} onClose={() => open(undefined)} />}
        </Panel>
    );
}
