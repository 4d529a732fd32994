import { Alert, LinearProgress } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { namespacesQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { Input } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { type Limit, LIMITS, parseLimit, writeLimit } from "./limits";
import { NameInput, Removal } from "./shared";

type Quota = Api["Quota"];

const QUOTA = "/access/quotas/{namespace}";
const NEARLY_FULL = 0.8;

function SetQuota({ quota, taken = [], onClose }: Closable & { quota?: Quota; taken?: string[] }) {
    const { data: names = [] } = useQuery(namespacesQuery);
    const [namespace, setNamespace] = useState(quota?.namespace ?? "");
    const [typed, setTyped] = useState<Partial<Record<Limit, string>>>({});
    const textOf = (key: Limit) => typed[key] ?? writeLimit(key, quota?.limits[key]);
    const body = Object.fromEntries(LIMITS.map(({ key }) => [key, parseLimit(key, textOf(key))]));
    const values = Object.values(body).filter((value) => value !== undefined);
    async function set() {
        // A limit that the user has not touched may have been changed by somebody else.
        const edited = LIMITS.map(({ key }) => key).filter((key) => !quota || key in typed);
        const limits = Object.fromEntries(edited.map((key) => [key, body[key]]));
        const remove = edited.filter((key) => body[key] === undefined);
        await call("put", QUOTA, { path: { namespace }, body: { ...limits, remove } });
        return `The quota of ${namespace} is set.`;
    }
    return (
        <ActionDialog
            title={quota ? `Quota of ${namespace}` : "New quota"}
            verb={taken.includes(namespace) ? "Replace its quota" : "Set"}
            ready={namespace !== "" && values.length > 0 && !values.some(Number.isNaN)}
            act={set}
            onClose={onClose}
        >
            An empty field sets no limit. A limit below the usage deletes nothing.
            {!quota && (
                <NameInput autoFocus label="Namespace" known={names} value={namespace} onChange={setNamespace} />
            )}
            {LIMITS.map(({ key, name, hint }, at) => {
                const isWrong = Number.isNaN(body[key]);
                const rule =
                    key === "stored_bytes" ? "Give a number with B, KiB, MiB, GiB or TiB." : "Give a whole number.";
                return (
                    <Input
                        key={key}
                        autoFocus={quota && at === 0}
                        label={name}
                        error={isWrong}
                        helperText={isWrong ? rule : hint}
                        value={textOf(key)}
                        onChange={(text) => setTyped({ ...typed, [key]: text })}
                    />
                );
            })}
        </ActionDialog>
    );
}

function Usage({ quota, of: { key, name, words } }: { quota: Quota; of: (typeof LIMITS)[number] }) {
    const [used = 0, limit] = [quota.usage[key], quota.limits[key]];
    if (limit === undefined)
        return (
            <>
                {words(used)} <Hint>(no limit)</Hint>
            </>
        );
    const share = used >= limit ? 1 : used / limit;
    return (
        <>
            {words(used)} of {words(limit)}
            {share === 1 && <b> (full)</b>}
            <LinearProgress
                variant="determinate"
                aria-label={`${name} of ${quota.namespace}`}
                color={share === 1 ? "error" : share >= NEARLY_FULL ? "warning" : "primary"}
                value={Math.floor(share * 100)}
                sx={{ my: 0.5, maxWidth: 200, borderRadius: 1, bgcolor: "divider" }}
            />
        </>
    );
}

function Actions({ quota }: { quota: Quota }) {
    const { namespace } = quota;
    async function clear() {
        await call("delete", QUOTA, { path: { namespace } });
        return `${namespace} has no quota.`;
    }
    return (
        <>
            <DialogButton
                aria-label={`Change the quota of ${namespace}`}
                dialog={(close) => <SetQuota quota={quota} onClose={close} />}
            >
                Change
            </DialogButton>
            <Removal verb="Remove" what={`the quota of ${namespace}`} act={clear}>
                The namespace can then take as much as the cluster has.
            </Removal>
        </>
    );
}

const COLUMNS: Column<Quota>[] = [
    { name: "Namespace", value: ({ namespace }) => namespace },
    ...LIMITS.map((limit) => ({ name: limit.name, cell: (quota: Quota) => <Usage quota={quota} of={limit} /> })),
];
const WITH_ACTIONS = [...COLUMNS, { name: "Actions", cell: (quota: Quota) => <Actions quota={quota} /> }];

export function Quotas() {
    const { operate } = useRights();
    const quotas = useQuery({
        queryKey: ["quotas"],
        queryFn: async () => (await call("get", "/access/quotas", {})).items,
        refetchInterval: POLL_MS,
    });
    const taken = quotas.data?.map(({ namespace }) => namespace);
    const missing = [...new Set(quotas.data?.flatMap((quota) => quota.missing))];
    const actions = operate && (
        <DialogButton variant="contained" dialog={(close) => <SetQuota taken={taken} onClose={close} />}>
            New quota
        </DialogButton>
    );
    return (
        <Panel title="Quotas" actions={actions}>
            {missing.length > 0 && (
                <Alert severity="warning" role="note">
                    The usage leaves out {missing.join(", ")}, which could not be measured.
                </Alert>
            )}
            <RemoteData query={quotas}>
                {(all) => (
                    <DataTable
                        label="Quotas"
                        columns={operate ? WITH_ACTIONS : COLUMNS}
                        rows={all}
                        rowKey={({ namespace }) => namespace}
                        empty="No namespace has a quota."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
