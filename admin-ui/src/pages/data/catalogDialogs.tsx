import { useState } from "react";
import { type Api, call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { Choice, Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { go } from "@/ui/route";
import { NAME_RULE } from "@/values/format";

const MODELS = ["document", "relational", "graph", "vector", "timeseries"] as const;
const PLACEMENTS = [
    ["default", "the cluster's default"],
    ["hashed", "hashed: spread over all shards"],
    ["colocated", "colocated: together on one shard"],
] as const;

export function NewNamespace({ onClose }: Closable) {
    const [name, setName] = useState("");
    const [placement, setPlacement] = useState<Api["Placement"] | "default">("default");
    async function create() {
        const body = { name, placement: placement === "default" ? undefined : placement };
        await call("post", "/namespaces", { body, once: true });
        go("data", name);
        return `${name} is created.`;
    }
    return (
        <ActionDialog title="New namespace" verb="Create" ready={name !== ""} act={create} onClose={onClose}>
            <Input autoFocus label="Name" helperText={NAME_RULE} value={name} onChange={setName} />
            <Choice
                label="Placement"
                helperText="Colocate a tenant that fits one node: its queries then contact one shard."
                value={placement}
                options={PLACEMENTS}
                onChange={setPlacement}
            />
        </ActionDialog>
    );
}

const UNDO_HINT = "You can undo this only if the history is on and has room for the data, and while it keeps it.";

const finality = (reason?: string): string => (reason ? ` This cannot be undone: ${reason}.` : "");

export function DropNamespace({ namespace, onClose }: Closable & { namespace: string }) {
    async function drop() {
        await call("delete", "/namespaces/{namespace}", { path: { namespace }, once: true });
        go("data");
        return `${namespace} is dropped.`;
    }
    return (
        <ActionDialog danger title={`Drop ${namespace}?`} verb="Drop" act={drop} onClose={onClose}>
            It has no collections. Its saved queries go with it.
        </ActionDialog>
    );
}

export function NewCollection({ namespace, onClose }: Closable & { namespace: string }) {
    const [name, setName] = useState("");
    const [model, setModel] = useState<Api["Model"]>("document");
    async function create() {
        await call("post", "/namespaces/{namespace}/collections", {
            path: { namespace },
            body: { name, model },
            once: true,
        });
        go("data", namespace, name);
        return `${name} is created.`;
    }
    return (
        <ActionDialog
            title={`New collection in ${namespace}`}
            verb="Create"
            ready={name !== ""}
            act={create}
            onClose={onClose}
        >
            <Input autoFocus label="Name" helperText={NAME_RULE} value={name} onChange={setName} />
            <Choice
                label="Model"
                helperText="It cannot be changed later. A collection of model graph holds edges."
                value={model}
                options={MODELS}
                onChange={setModel}
            />
        </ActionDialog>
    );
}

export function ChangeImages({ place, isOn, onClose }: Closable & { place: CollectionPath; isOn: boolean }) {
    const [turnsOn] = useState(!isOn);
    const state = turnsOn ? "on" : "off";
    async function alter() {
        const body = { options: { change_images: turnsOn } };
        await call("patch", "/namespaces/{namespace}/collections/{collection}", { path: place, body, once: true });
        return `Change images of ${place.collection} are ${state}.`;
    }
    return (
        <ActionDialog
            danger={!turnsOn}
            title={`Turn ${state} change images of ${place.collection}?`}
            verb={`Turn ${state}`}
            act={alter}
            onClose={onClose}
        >
            {turnsOn
                ? "Its change feed gets every revision, with the document before and after. Writes cost more, and the images count towards the quota."
                : "The stored images are deleted, and the consumers of its change feed must start over."}
        </ActionDialog>
    );
}

export function RenameCollection({ place, onClose }: Closable & { place: CollectionPath }) {
    const [name, setName] = useState(place.collection);
    async function rename() {
        await call("post", "/namespaces/{namespace}/collections/{collection}/rename", {
            path: place,
            body: { name },
            once: true,
        });
        go("data", place.namespace, name);
        return `${place.collection} is now called ${name}.`;
    }
    return (
        <ActionDialog
            title={`Rename ${place.collection}`}
            verb="Rename"
            ready={name !== "" && name !== place.collection}
            act={rename}
            onClose={onClose}
        >
            <span>Foreign keys and graphs follow the new name. Applications and saved queries do not.</span>
            <Input autoFocus label="New name" helperText={NAME_RULE} value={name} onChange={setName} />
        </ActionDialog>
    );
}

export function TruncateCollection({ place, onClose }: Closable & { place: CollectionPath }) {
    const [typed, setTyped] = useState("");
    async function truncate() {
        const path = "/namespaces/{namespace}/collections/{collection}/truncate";
        const { not_retained } = await call("post", path, { path: place, once: true });
        go("data", place.namespace, place.collection);
        return `${place.collection} is empty.${finality(not_retained)}`;
    }
    return (
        <ActionDialog
            danger
            title={`Truncate ${place.collection}?`}
            verb="Truncate"
            ready={typed === place.collection}
            act={truncate}
            onClose={onClose}
        >
            <span>All its data is deleted. Its schema, indexes and options stay. {UNDO_HINT}</span>
            <Input autoFocus label="Type its name" value={typed} onChange={setTyped} />
        </ActionDialog>
    );
}

export function DropCollection({ place, onClose }: Closable & { place: CollectionPath }) {
    const [typed, setTyped] = useState("");
    async function drop() {
        const path = "/namespaces/{namespace}/collections/{collection}";
        const { not_retained } = await call("delete", path, { path: place, once: true });
        go("data", place.namespace);
        return `${place.collection} is dropped.${finality(not_retained)}`;
    }
    return (
        <ActionDialog
            danger
            title={`Drop ${place.collection}?`}
            verb="Drop"
            ready={typed === place.collection}
            act={drop}
            onClose={onClose}
        >
            All its documents and indexes are deleted. {UNDO_HINT}
            <Input autoFocus label="Type its name" value={typed} onChange={setTyped} />
        </ActionDialog>
    );
}
