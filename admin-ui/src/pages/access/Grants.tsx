import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { namespacesQuery } from "@/api/catalog";
import { ALL, useCaller, useRights } from "@/api/rights";
import { Check, Choice } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { placeOf, roleOf } from "./HeldRoles";
import { grantsQuery, NameInput, Removal, rolesQuery, usersQuery } from "./shared";

const GRANT = "/access/users/{user}/grants/{role}";
const ROLES: Record<string, string> = {
    reader: "Reads, queries and exports.",
    writer: "Also writes, imports and saves queries.",
    admin: "Also manages collections and grants. In all namespaces: also users and the cluster.",
    operator: "Manages nodes, shards and quotas, and sees no documents.",
};

export function NewGrant({ to = "", onClose }: Closable & { to?: string }) {
    const may = useRights();
    const { data: users = [] } = useQuery({ ...usersQuery, enabled: may.manageCluster });
    const { data: names = [] } = useQuery(namespacesQuery);
    const [user, setUser] = useState(to);
    const [role, setRole] = useState("reader");
    const [actsAs, setActsAs] = useState(false);
    const [chosen, choose] = useState<string>();
    const managed = names.filter((name) => may.manage(name));
    // All namespaces are never the default.
    const namespace = role === "operator" ? ALL : (chosen ?? managed[0] ?? "");
    const places = [...(managed.length > 0 ? managed : [""]), ...(may.manageCluster ? [ALL] : [])];
    const hasRoles = managed.includes(namespace);
    const { data: custom = [] } = useQuery({ ...rolesQuery(namespace), enabled: hasRoles });
    const roles = [
        ...Object.keys(ROLES).filter((one) => one !== "operator" || may.manageCluster),
        ...custom.map(({ name }) => name),
    ];
    const isCustom = !(role in ROLES);
    async function grant() {
        const act_as = (isCustom && actsAs) || undefined;
        await call("put", GRANT, { path: { user, role }, query: { namespace, act_as } });
        return `${user} is ${roleOf({ role, namespace, act_as })}.`;
    }
    return (
        <ActionDialog
            title={to ? `Grant a role to ${to}` : "New grant"}
            verb="Grant"
            ready={user !== "" && namespace !== "" && roles.includes(role)}
            act={grant}
            onClose={onClose}
        >
            {!to && (
                <NameInput
                    autoFocus
                    label="User"
                    known={users.map(({ name }) => name)}
                    value={user}
                    onChange={setUser}
                />
            )}
            <Choice
                autoFocus={to !== ""}
                label="Role"
                helperText={isCustom ? "A custom role of the namespace below." : ROLES[role]}
                value={role}
                options={[...new Set([...roles, role])]}
                onChange={setRole}
            />
            {role !== "operator" && (
                <Choice
                    label="Namespace"
                    value={namespace}
                    options={places.map((name) => [name, placeOf(name)] as const)}
                    onChange={choose}
                />
            )}
            {isCustom && (
                <Check label="Only to act in it for end users, as a service does" value={actsAs} onChange={setActsAs} />
            )}
        </ActionDialog>
    );
}

function Revoke({ grant }: { grant: Api["Grant"] }) {
    const { user, role, namespace, act_as } = grant;
    const isOwn = useCaller()?.user === user;
    async function revoke() {
        await call("delete", GRANT, { path: { user, role }, query: { namespace, act_as } });
        return `${user} is no longer ${roleOf(grant)}.`;
    }
    return (
        <Removal verb="Revoke" what={`${roleOf(grant)} from ${user}`} act={revoke}>
            This acts at once, also on running queries. The user&apos;s other grants stay.
            {isOwn && " It is your own grant, and you may be unable to restore it."}
        </Removal>
    );
}

const COLUMNS: Column<Api["Grant"]>[] = [
    { name: "User", value: ({ user }) => user },
    { name: "Role", value: ({ role, act_as }) => (act_as ? `acting as ${role}` : role) },
    { name: "Namespace", value: ({ namespace }) => placeOf(namespace) },
    { name: "Actions", cell: (grant) => <Revoke grant={grant} /> },
];

export function Grants() {
    const grants = useQuery(grantsQuery);
    return (
        <Panel
            title="Grants"
            actions={
                <DialogButton variant="contained" dialog={(close) => <NewGrant onClose={close} />}>
                    New grant
                </DialogButton>
            }
        >
            <RemoteData query={grants}>
                {(items) => (
                    <DataTable
                        label="Grants"
                        columns={COLUMNS}
                        rows={items}
                        rowKey={(grant) => `${grant.user}/${roleOf(grant)}`}
                        empty="No grants."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
