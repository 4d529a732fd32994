import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { useCaller } from "@/api/rights";
import { Editor } from "@/editor/Editor";
import { Check, Input } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { useNewPassword } from "@/ui/NewPassword";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { NAME_RULE } from "@/values/format";
import { checked, indented, stringify } from "@/values/json";
import { ChangePassword } from "./ChangePassword";
import { NewGrant } from "./Grants";
import { HeldRoles } from "./HeldRoles";
import { Removal, times, usersQuery } from "./shared";

const USER_RULE = `An e-mail address, or a name. ${NAME_RULE}`;

function NewUser({ onClose }: Closable) {
    const [name, setName] = useState("");
    const [logsIn, setLogsIn] = useState(true);
    const [password, fields] = useNewPassword();
    async function create() {
        await call("post", "/access/users", { body: { name, password: logsIn ? password : undefined } });
        return `${name} is created, and has no role yet.`;
    }
    const ready = name !== "" && (!logsIn || Boolean(password));
    return (
        <ActionDialog title="New user" verb="Create" ready={ready} act={create} onClose={onClose}>
            <Input autoFocus label="Name" helperText={USER_RULE} value={name} onChange={setName} />
            <Check label="Logs in with a password; a program needs only a token" value={logsIn} onChange={setLogsIn} />
            {logsIn && fields}
        </ActionDialog>
    );
}

function SetPassword({ user, onClose }: Closable & { user: string }) {
    const [password = "", fields] = useNewPassword({ autoFocus: true });
    async function set() {
        await call("put", "/access/users/{user}/password", { path: { user }, body: { password } });
        return `The password of ${user} is set.`;
    }
    return (
        <ActionDialog title={`Set the password of ${user}`} verb="Set" ready={!!password} act={set} onClose={onClose}>
            The user&apos;s sessions end. API tokens stay valid.
            {fields}
        </ActionDialog>
    );
}

function SetAttributes({ user: { name, attributes = {} }, onClose }: Closable & { user: Api["User"] }) {
    const [text, setText] = useState(() => indented(stringify(attributes)));
    async function set() {
        const raw = `{"attributes":${checked(text)}}`;
        await call("put", "/access/users/{user}/attributes", { path: { user: name }, raw });
        return `The attributes of ${name} are set.`;
    }
    return (
        <ActionDialog title={`Set the attributes of ${name}`} verb="Set" act={set} onClose={onClose}>
            The policies of custom roles read them as @auth.
            <Editor label="Attributes" value={text} height={160} onChange={setText} />
        </ActionDialog>
    );
}

function Actions({ record }: { record: Api["User"] }) {
    const user = record.name;
    const caller = useCaller();
    const isSelf = caller?.user === user;
    const Password = isSelf && caller.credential?.kind === "session" ? ChangePassword : SetPassword;
    async function remove() {
        await call("delete", "/access/users/{user}", { path: { user } });
        return `${user} is removed.`;
    }
    return (
        <>
            <DialogButton
                aria-label={`Grant a role to ${user}`}
                dialog={(close) => <NewGrant to={user} onClose={close} />}
            >
                Grant
            </DialogButton>
            <DialogButton
                aria-label={`Set password of ${user}`}
                dialog={(close) => <Password user={user} onClose={close} />}
            >
                Set password
            </DialogButton>
            <DialogButton
                aria-label={`Attributes of ${user}`}
                dialog={(close) => <SetAttributes user={record} onClose={close} />}
            >
                Attributes
            </DialogButton>
            <Removal verb="Remove" what={`the user ${user}`} act={remove}>
                Its grants, sessions and tokens are deleted, and its queries end. This cannot be undone.
                {isSelf && " You are logged in as this user."}
            </Removal>
        </>
    );
}

const COLUMNS: Column<Api["User"]>[] = [
    { name: "Name", value: ({ name }) => name },
    { name: "Roles", wraps: true, cell: ({ grants }) => <HeldRoles grants={grants} /> },
    { name: "Password", value: ({ has_password }) => (has_password ? "set" : "none") },
    times("Created", ({ created_at }) => created_at),
    { name: "Actions", cell: (user) => <Actions record={user} /> },
];

export function Users() {
    const users = useQuery(usersQuery);
    const [search, setSearch] = useState("");
    const actions = (
        <>
            <Input label="Find a user" type="search" sx={{ width: 180 }} value={search} onChange={setSearch} />
            <DialogButton variant="contained" dialog={(close) => <NewUser onClose={close} />}>
                New user
            </DialogButton>
        </>
    );
    return (
        <Panel title="Users" actions={actions}>
            <RemoteData query={users}>
                {(all) => (
                    <DataTable
                        label="Users"
                        columns={COLUMNS}
                        rows={all.filter(({ name }) => name.toLowerCase().includes(search.toLowerCase()))}
                        rowKey={({ name }) => name}
                        empty="No users."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
