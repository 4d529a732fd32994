import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { namespacesQuery } from "@/api/catalog";
import { ALL, useCaller, useRights } from "@/api/rights";
import { Choice } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { placeOf, roleOf } from "./Roles";
import { NameInput, Removal, usersQuery } from "./shared";

const GRANT = "/access/users/{user}/grants/{role}";
const ROLES = {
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
    const [role, setRole] = useState<Api["AccessRole"]>("reader");
    const [chosen, choose] = useState<string>();
    const managed = names.filter((name) => may.manage(name));
    // All namespaces are never the default.
    const namespace = role === "operator" ? ALL : (chosen ?? managed[0] ?? "");
    const places = [...(managed.length > 0 ? managed : [""]), ...(may.manageCluster ? [ALL] : [])];
    async function grant() {
        await call("put", GRANT, { path: { user, role }, query: { namespace } });
        return `${user} is ${roleOf({ role, namespace })}.`;
    }
    return (
        <ActionDialog
            title={to ? `Grant a role to ${to}` : "New grant"}
            verb="Grant"
            ready={user !== "" && namespace !== ""}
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
                helperText={ROLES[role]}
                value={role}
                options={(Object.keys(ROLES) as Api["AccessRole"][]).filter(
                    (one) => one !== "operator" || may.manageCluster,
                )}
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
        </ActionDialog>
    );
}

function Revoke({ grant }: { grant: Api["Grant"] }) {
    const { user, role, namespace } = grant;
    const isOwn = useCaller()?.user === user;
    async function revoke() {
        await call("delete", GRANT, { path: { user, role }, query: { namespace } });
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
    { name: "Role", value: ({ role }) => role },
    { name: "Namespace", value: ({ namespace }) => placeOf(namespace) },
    { name: "Actions", cell: (grant) => <Revoke grant={grant} /> },
];

export function Grants() {
    const grants = useQuery({
        queryKey: ["grants"],
        queryFn: () => call("get", "/access/grants", {}),
        refetchInterval: POLL_MS,
    });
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
                {({ items }) => (
                    <DataTable
                        label="Grants"
                        columns={COLUMNS}
                        rows={items}
                        rowKey={({ user, role, namespace }) => `${user}/${role}/${namespace}`}
                        empty="No grants."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
