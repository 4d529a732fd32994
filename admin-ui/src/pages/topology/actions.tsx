/** Operator actions on nodes and shards. Each dialog explains the effect first. */

import { Alert } from "@mui/material";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { Choice } from "@/ui/controls";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";

type Node = Api["ClusterNode"];

interface ShardProps extends Closable {
    shard: Api["ClusterShard"];
    nodes: Node[];
}

const ANY = ["", "(the cluster chooses)"] as const;

function DrainDialog({ node: { node_id, state }, onClose }: Closable & { node: Node }) {
    // The action is fixed when the dialog opens, so it does not flip if another operator acts first.
    const [undoes] = useState(state === "leaving");
    async function act() {
        const changed = await call("post", `/api/admin/nodes/{node_id}/${undoes ? "undrain" : "drain"}`, {
            path: { node_id },
        });
        return `${node_id} is ${changed.state}.`;
    }
    const verb = undoes ? "Undrain" : "Drain";
    return (
        <ActionDialog title={`${verb} ${node_id}?`} verb={verb} act={act} onClose={onClose}>
            {undoes
                ? "It can host replicas and lead shards again."
                : "It transfers its leaderships, and its replicas move to other nodes where possible. It keeps serving meanwhile."}
        </ActionDialog>
    );
}

export function DrainButton({ node }: { node: Node }) {
    const verb = node.state === "leaving" ? "Undrain" : "Drain";
    if (!useRights().operate) return null;
    return (
        <DialogButton
            aria-label={`${verb} ${node.node_id}`}
            dialog={(close) => <DrainDialog node={node} onClose={close} />}
        >
            {verb}
        </DialogButton>
    );
}

export function TransferDialog({ shard: { shard_id, replicas }, onClose }: ShardProps) {
    const [target, setTarget] = useState("");
    const followers = replicas
        .filter(({ state, node_id }) => state === "follower" || node_id === target)
        .map(({ node_id }) => node_id);
    async function act() {
        const { leader } = await call("post", "/api/admin/shards/{shard_id}/transfer-leader", {
            path: { shard_id },
            body: target ? { target } : {},
        });
        return `${leader} leads ${shard_id}.`;
    }
    return (
        <ActionDialog title={`Transfer the leader of ${shard_id}`} verb="Transfer" act={act} onClose={onClose}>
            Writes wait for a moment, and none fails. The cluster spreads leaders by itself, and may move this one
            again.
            <Choice autoFocus label="To" value={target} options={[ANY, ...followers]} onChange={setTarget} />
        </ActionDialog>
    );
}

export function ReplaceDialog({ shard: { shard_id, replicas }, nodes, onClose }: ShardProps) {
    const holders = replicas.map(({ node_id }) => node_id);
    const [source, setSource] = useState(
        (replicas.find(({ state }) => state === "unreachable") ?? replicas[0])?.node_id ?? "",
    );
    const [target, setTarget] = useState("");
    const free = nodes
        .filter(({ node_id, state, kind }) => state === "up" && kind === "data" && !holders.includes(node_id))
        .map(({ node_id }) => node_id);
    async function act() {
        await call("post", "/api/admin/shards/{shard_id}/replace-replica", {
            path: { shard_id },
            body: { source, target: target || undefined },
        });
        return `The replica of ${shard_id} is leaving ${source}.`;
    }
    return (
        <ActionDialog
            title={`Replace a replica of ${shard_id}`}
            verb="Replace"
            ready={free.length > 0}
            act={act}
            onClose={onClose}
        >
            A new replica catches up first; only then is the old one removed.
            <Choice autoFocus label="From" value={source} options={holders} onChange={setSource} />
            {free.length > 0 ? (
                <Choice label="To" value={target} options={[ANY, ...free]} onChange={setTarget} />
            ) : (
                <Alert severity="info">
                    No other node can take it. <code>themis-admin add-node</code> adds one.
                </Alert>
            )}
        </ActionDialog>
    );
}
