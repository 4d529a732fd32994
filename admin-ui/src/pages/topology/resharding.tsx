/** Dialogs that add shards or start a rebalance. Those that move data show a dry run first. */

import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { type Api, call } from "@/api/call";
import { Choice, Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { RemoteData } from "@/ui/RemoteData";
import { abbreviate, counted } from "@/values/format";
import { Plan } from "./Moves";
import { paceBody, PaceFields, paceOf } from "./Pace";

interface ShardsProps extends Closable {
    shards: string[];
}

interface PlanProps extends Closable {
    title: string;
    verb: string;
    /** The choices that the plan depends on. There is no plan while one is empty. */
    choices?: string[];
    /** The shard to remove, even if no data has to move. */
    removes?: string;
    start: (options: Api["RebalanceOptions"]) => Promise<Api["Rebalance"]>;
    children: ReactNode;
}

const NONE = ["", "(choose one)"] as const;
const MEASURES = [
    ["size", "size: the bytes of entities"],
    ["load", "load: the requests of five minutes"],
] as const;

function PlanDialog({ choices = [], removes, start, children, ...dialog }: PlanProps) {
    const [pace, setPace] = useState(() => paceOf({}));
    const chosen = choices.every(Boolean);
    const plan = useQuery({
        queryKey: ["plan", dialog.title, ...choices],
        queryFn: () => start({ dry_run: true }),
        enabled: chosen,
        // The plan is neither refetched while it is shown nor cached afterwards.
        staleTime: "static",
        gcTime: 0,
    });
    const body = paceBody(pace);
    const hasEffect = plan.data !== undefined && (plan.data.moves.length > 0 || removes !== undefined);
    async function act() {
        const { moves, status } = await start({ ...body });
        if (moves.length > 0) return `Started ${counted(moves.length, "move")}.`;
        return removes ? `${removes} is removed.` : `There is ${status}.`;
    }
    return (
        <ActionDialog {...dialog} danger={removes !== undefined} ready={hasEffect && body !== undefined} act={act}>
            {children}
            {chosen && <RemoteData query={plan}>{(planned) => <Plan plan={planned} />}</RemoteData>}
            <PaceFields pace={pace} onChange={setPace} />
        </ActionDialog>
    );
}

export function AddDialog({ onClose }: Closable) {
    const [text, setText] = useState("1");
    const valid = /^[1-9]\d*$/.test(text.trim());
    async function act() {
        const { items } = await call("post", "/api/admin/shards", { body: { count: Number(text) } });
        return `Added ${abbreviate(items.map(({ shard_id }) => shard_id).join(", "))}.`;
    }
    return (
        <ActionDialog title="Add shards" verb="Add" ready={valid} act={act} onClose={onClose}>
            New shards own no keys until a rebalance gives them some. Add all of them first, and rebalance once.
            <Input
                autoFocus
                label="How many"
                value={text}
                onChange={setText}
                error={!valid}
                helperText={!valid && "Enter a whole number, at least 1."}
            />
        </ActionDialog>
    );
}

export function RebalanceDialog({ onClose }: Closable) {
    const [by, setBy] = useState<Api["RebalanceMeasure"]>("size");
    return (
        <PlanDialog
            title="Rebalance the shards"
            verb="Start"
            choices={[by]}
            start={(options) => call("post", "/api/admin/rebalance", { body: { ...options, by } })}
            onClose={onClose}
        >
            Keys move between shards while the cluster keeps serving. The plan is made again when it starts.
            <Choice autoFocus label="Even out" value={by} options={MEASURES} onChange={setBy} />
        </PlanDialog>
    );
}

export function SplitDialog({ shards, onClose }: ShardsProps) {
    const [shard_id, setShard] = useState("");
    return (
        <PlanDialog
            title="Split a shard"
            verb="Split"
            choices={[shard_id]}
            start={(body) => call("post", "/api/admin/shards/{shard_id}/split", { path: { shard_id }, body })}
            onClose={onClose}
        >
            Half of its keys move to a new shard.
            <Choice autoFocus label="Shard" value={shard_id} options={[NONE, ...shards]} onChange={setShard} />
        </PlanDialog>
    );
}

export function MergeDialog({ shards, onClose }: ShardsProps) {
    const [shard_id, setShard] = useState("");
    const [wanted, setTarget] = useState("");
    const others = shards.filter((id) => id !== shard_id);
    const target = others.includes(wanted) ? wanted : "";
    return (
        <PlanDialog
            title="Merge two shards"
            verb="Merge"
            choices={[shard_id, target]}
            removes={shard_id}
            start={(options) =>
                call("post", "/api/admin/shards/{shard_id}/merge", { path: { shard_id }, body: { ...options, target } })
            }
            onClose={onClose}
        >
            All keys of the first shard move to the second. The first is then removed.
            <Choice autoFocus label="Shard" value={shard_id} options={[NONE, ...shards]} onChange={setShard} />
            <Choice label="Into" value={target} options={[NONE, ...others]} onChange={setTarget} />
        </PlanDialog>
    );
}

export function RemoveDialog({ shards, onClose }: ShardsProps) {
    const [shard_id, setShard] = useState("");
    return (
        <PlanDialog
            title="Remove a shard"
            verb="Remove"
            choices={[shard_id]}
            removes={shard_id}
            start={(body) => call("post", "/api/admin/shards/{shard_id}/remove", { path: { shard_id }, body })}
            onClose={onClose}
        >
            Its keys move to the smallest shards first, so no data is lost.
            <Choice autoFocus label="Shard" value={shard_id} options={[NONE, ...shards]} onChange={setShard} />
        </PlanDialog>
    );
}

export function RollbackDialog({ onClose }: Closable) {
    return (
        <PlanDialog
            title="Roll back the last rebalance?"
            verb="Roll back"
            start={(body) => call("post", "/api/admin/rebalance/rollback", { body })}
            onClose={onClose}
        >
            Its finished moves are reversed. Shards that were added stay, without keys.
        </PlanDialog>
    );
}
