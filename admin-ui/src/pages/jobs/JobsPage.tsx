/** The long-running work that the user may see. The node says what the user may do with each job. */

import { Box, Link, Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { Choice, WriteButton } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { Health } from "@/ui/Health";
import { Hint, Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { Progress } from "@/ui/Progress";
import { RemoteData } from "@/ui/RemoteData";
import { href } from "@/ui/route";
import { bytes, count, duration, formatTime } from "@/values/format";
import { instantOf } from "@/values/times";

type Job = Api["Job"];

const ACTIONS = [
    { name: "pause", verb: "Pause", effect: "It stops after its current step.", notice: "The job is paused." },
    { name: "resume", verb: "Resume", effect: "It goes on where it stopped.", notice: "The job goes on." },
    { name: "cancel", verb: "Cancel", effect: "It cannot be resumed.", notice: "The job is being canceled." },
] as const;

const CANCEL_EFFECTS: Record<string, string> = {
    index_build: "The index is dropped.",
    restore: "What it has loaded is dropped.",
    undo: "In batches, what it has set back stays so; otherwise nothing changes.",
    import: "The rows that it has written stay.",
    query: "Its writes are not rolled back.",
};

interface Request {
    job: Job;
    action: (typeof ACTIONS)[number];
}

const kindName = (kind: string) => kind.replaceAll("_", " ");

function JobDialog({ job: { job_id, kind, description }, action, onClose }: Request & Closable) {
    const isCancel = action.name === "cancel";
    async function act(): Promise<string> {
        await call("post", `/jobs/{job_id}/${action.name}`, { path: { job_id } });
        return action.notice;
    }
    const title = `${action.verb} this ${kindName(kind)}?`;
    return (
        <ActionDialog
            title={title}
            verb={`${action.verb} the job`}
            dismiss="Go back"
            danger={isCancel}
            act={act}
            onClose={onClose}
        >
            <pre>{description ?? job_id}</pre>
            {action.effect} {isCancel && CANCEL_EFFECTS[kind]}
        </ActionDialog>
    );
}

function amountOf({ done, unit }: Job): string {
    if (!unit) return "";
    const singular = unit === "entities" ? "entity" : unit.replace(/s$/, "");
    return unit === "bytes" ? bytes(done) : `${count(done)} ${done === 1 ? singular : unit}`;
}

function stateOf({ state, error }: Job) {
    if (state === "done") return <Health is="healthy">done</Health>;
    if (state === "failed") return <Health is="down">failed</Health>;
    return state === "running" && error ? <Health is="degraded">retrying</Health> : state;
}

const COMMON: Column<Job>[] = [
    {
        name: "Job",
        wraps: true,
        cell: ({ kind, description, job_id, namespace }) => (
            <Box sx={{ py: 0.5 }}>
                <div>
                    <strong>{kindName(kind)}</strong> {description}
                    {kind === "query" && namespace && <Link href={href("query", namespace)}>text and outcome</Link>}
                </div>
                <Hint sx={{ whiteSpace: "nowrap" }}>{job_id}</Hint>
            </Box>
        ),
    },
    { name: "Tenant", cell: ({ namespace, collection }) => [namespace, collection].filter(Boolean).join("/") },
    { name: "Node", cell: ({ node_id }) => node_id },
    { name: "Started", cell: ({ started_at }) => formatTime(started_at) },
    { name: "State", cell: stateOf },
];

const UNFINISHED: Column<Job>[] = [
    ...COMMON,
    {
        name: "Progress",
        wraps: true,
        cell: (job) => (
            <>
                {job.total && <Progress label={job.job_id} share={Math.min(job.done / job.total, 1)} />}
                {[amountOf(job), job.phase].filter(Boolean).join(" · ")}
            </>
        ),
    },
    { name: "Time left", cell: ({ eta_s }) => eta_s !== undefined && duration(eta_s) },
    { name: "Last error", wraps: true, cell: ({ error }) => error },
];

const FINISHED: Column<Job>[] = [
    ...COMMON,
    {
        name: "Took",
        cell: ({ started_at, ended_at }) =>
            ended_at && duration(Math.max(instantOf(ended_at) - instantOf(started_at), 0) / 1000),
    },
    { name: "Work done", cell: amountOf },
    { name: "Remarks", wraps: true, cell: ({ error, notes }) => error ?? notes?.replaceAll("\n", " · ") },
];

export default function JobsPage() {
    const list = useQuery({ queryKey: ["jobs"], queryFn: () => call("get", "/jobs", {}), refetchInterval: 2000 });
    const [kind, setKind] = useState("");
    const [request, setRequest] = useState<Request>();
    const all = list.data?.items ?? [];
    const kinds = [...new Set(["", kind, ...all.map((job) => job.kind)])].sort();
    const jobs = all.filter((job) => !kind || job.kind === kind);
    const buttons = (job: Job) =>
        ACTIONS.filter(({ name }) => job.actions.includes(name)).map((action) => (
            <WriteButton
                key={action.name}
                color={action.name === "cancel" ? "error" : "primary"}
                onClick={() => setRequest({ job, action })}
            >
                {action.verb}
            </WriteButton>
        ));
    return (
        <Stack>
            <Row sx={{ justifyContent: "space-between" }}>
                <Typography variant="h1">Jobs</Typography>
                <Choice
                    label="Kind"
                    value={kind}
                    options={kinds.map((one) => [one, kindName(one) || "all"] as const)}
                    onChange={setKind}
                />
            </Row>
            <RemoteData query={list}>
                {() => (
                    <>
                        <Panel title="Unfinished">
                            <DataTable
                                label="Unfinished jobs"
                                columns={[...UNFINISHED, { name: "Actions", cell: buttons }]}
                                rows={jobs.filter(({ ended_at }) => !ended_at)}
                                rowKey={({ job_id }) => job_id}
                                empty="No job is running."
                            />
                        </Panel>
                        <Panel title="Finished">
                            <DataTable
                                label="Finished jobs"
                                columns={FINISHED}
                                rows={jobs.filter(({ ended_at }) => ended_at)}
                                rowKey={({ job_id }) => job_id}
                                empty="No job has finished recently."
                                pageSize={10}
                            />
                        </Panel>
                    </>
                )}
            </RemoteData>
            {request && <JobDialog {...request} onClose={() => setRequest(undefined)} />}
        </Stack>
    );
}
