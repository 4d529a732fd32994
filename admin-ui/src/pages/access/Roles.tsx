import { Alert, Stack } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { namespacesQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { Editor } from "@/editor/Editor";
import { Choice, Input } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { NAME_RULE } from "@/values/format";
import { checked, indented, stringify } from "@/values/json";
import { useHomeNamespace } from "@/workspace/namespace";
import { Explanation } from "./Explanation";
import { Removal, rolesQuery } from "./shared";

const ROLE = "/namespaces/{namespace}/roles/{role}";
const EXAMPLE = {
    allow: [],
    collections: { articles: { allow: ["read"], where: "doc.tenant == @auth.tenant", hide: ["email"] } },
};

function EditRole({ namespace, role, onClose }: Closable & { namespace: string; role?: Api["CustomRole"] }) {
    const { data: roles = [] } = useQuery(rolesQuery(namespace));
    const [name, setName] = useState(role?.name ?? "");
    const { allow, collections } = role ?? EXAMPLE;
    const [text, setText] = useState(() => indented(stringify({ allow, collections })));
    const isTaken = !role && roles.some((other) => other.name === name);
    async function save() {
        const { warnings } = await call("put", ROLE, { path: { namespace, role: name }, raw: checked(text) });
        return `The role ${name} is saved${warnings.length > 0 ? "; see its warnings" : ""}.`;
    }
    return (
        <ActionDialog
            title={role ? `Edit the role ${name}` : `New role in ${namespace}`}
            width="md"
            verb="Save"
            ready={name !== "" && !isTaken}
            act={save}
            onClose={onClose}
        >
            {!role && (
                <Input
                    autoFocus
                    label="Name"
                    error={isTaken}
                    helperText={isTaken ? "This role exists; edit it instead." : NAME_RULE}
                    value={name}
                    onChange={setName}
                />
            )}
            <Editor label="Definition" value={text} height={320} onChange={setText} />
            <Hint>
                Each collection allows some of read, insert, update and delete, and may have where, check and hide. A
                change acts at once, and ends the open cursors and feeds of the role&apos;s holders.
            </Hint>
        </ActionDialog>
    );
}

function Actions({ role }: { role: Api["CustomRole"] }) {
    const { namespace, name } = role;
    async function remove() {
        await call("delete", ROLE, { path: { namespace, role: name } });
        return `The role ${name} is removed.`;
    }
    return (
        <>
            <DialogButton
                aria-label={`Edit the role ${name}`}
                dialog={(close) => <EditRole namespace={namespace} role={role} onClose={close} />}
            >
                Edit
            </DialogButton>
            <Removal verb="Remove" what={`the role ${name}`} act={remove}>
                Its grants are revoked. A later role of this name does not get them.
            </Removal>
        </>
    );
}

const COLUMNS: Column<Api["CustomRole"]>[] = [
    { name: "Name", value: ({ name }) => name },
    { name: "Collections", wraps: true, cell: ({ collections }) => Object.keys(collections).join(", ") },
    { name: "Also allows", cell: ({ allow }) => allow.join(", ") },
    { name: "Actions", cell: (role) => <Actions role={role} /> },
];

function RoleTable({ namespace }: { namespace: string }) {
    return (
        <RemoteData query={useQuery(rolesQuery(namespace))}>
            {(roles) => (
                <>
                    <DataTable
                        label="Custom roles"
                        columns={COLUMNS}
                        rows={roles}
                        rowKey={({ name }) => name}
                        empty="No custom roles. One limits its holders to some collections, rows and fields."
                    />
                    {roles.flatMap(({ name, warnings }) =>
                        warnings.map((warning) => (
                            <Alert key={name + warning} severity="warning" role="note">
                                {name}: {warning}
                            </Alert>
                        )),
                    )}
                </>
            )}
        </RemoteData>
    );
}

export function Roles() {
    const may = useRights();
    const home = useHomeNamespace();
    const { data: names = [] } = useQuery(namespacesQuery);
    const managed = names.filter((name) => may.manage(name));
    const [namespace = managed.find((name) => name === home) ?? managed[0], choose] = useState<string>();
    if (namespace === undefined) return <Hint>A custom role needs a namespace.</Hint>;
    const actions = (
        <>
            <Choice label="Namespace" value={namespace} options={managed} onChange={choose} />
            <DialogButton variant="contained" dialog={(close) => <EditRole namespace={namespace} onClose={close} />}>
                New role
            </DialogButton>
        </>
    );
    return (
        <Stack>
            <Panel title="Custom roles" actions={actions}>
                <RoleTable namespace={namespace} />
            </Panel>
            <Explanation key={namespace} namespace={namespace} />
        </Stack>
    );
}
