/** Dialogs that control the current rebalance. */

import { Alert } from "@mui/material";
import { type ReactNode, useState } from "react";
import { type Api, call } from "@/api/call";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { paceBody, PaceFields, paceOf } from "./Pace";

interface JobProps extends Closable {
    job: Api["Rebalance"];
}

interface SteerProps extends JobProps {
    titlePrefix: string;
    verb: string;
    danger?: boolean;
    ready?: boolean;
    steer: () => Promise<Api["Rebalance"]>;
    children: ReactNode;
}

function SteerDialog({ job, titlePrefix, ready = true, steer, children, ...dialog }: SteerProps) {
    // The API acts on the current rebalance, which may no longer be the one that the user confirmed.
    const [id = 0] = useState(job.rebalance_id);
    const current = id === job.rebalance_id;
    const act = async () => `Rebalance ${id} is ${(await steer()).state}.`;
    return (
        <ActionDialog
            {...dialog}
            dismiss="Go back"
            title={`${titlePrefix} rebalance ${id}?`}
            ready={ready && current}
            act={act}
        >
            {children}
            {!current && <Alert severity="info">It has ended, and another one has started.</Alert>}
        </ActionDialog>
    );
}

const post = (action: "pause" | "resume" | "cancel") => () => call("post", `/api/admin/rebalance/${action}`, {});

export function PauseDialog(props: JobProps) {
    return (
        <SteerDialog {...props} titlePrefix="Pause" verb="Pause" steer={post("pause")}>
            Copying stops until you resume it. What has been copied is kept.
        </SteerDialog>
    );
}

export function ResumeDialog(props: JobProps) {
    return (
        <SteerDialog {...props} titlePrefix="Resume" verb="Resume" steer={post("resume")}>
            Paused moves continue, and failed ones start again.
        </SteerDialog>
    );
}

export function CancelDialog(props: JobProps) {
    return (
        <SteerDialog {...props} titlePrefix="Cancel" verb="Cancel it" danger steer={post("cancel")}>
            Finished moves are kept. The others are discarded, and their data stays in its source shard.
        </SteerDialog>
    );
}

export function PaceDialog(props: JobProps) {
    const [before] = useState(() => paceOf(props.job));
    const [pace, setPace] = useState(before);
    const body = paceBody(pace);
    // The rate is shown rounded, so it is sent only if it was edited.
    const steer = () =>
        call("patch", "/api/admin/rebalance", { body: pace.rate === before.rate ? { mode: pace.mode } : body });
    return (
        <SteerDialog {...props} titlePrefix="Change the pace of" verb="Change" ready={body !== undefined} steer={steer}>
            <PaceFields pace={pace} onChange={setPace} />
        </SteerDialog>
    );
}
