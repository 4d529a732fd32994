import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { namespacesQuery } from "@/api/catalog";
import { useCaller, useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { Check, Choice, Input, WriteButton } from "@/ui/controls";
import { CopyButton, CopyField } from "@/ui/copying";
import { type Column, DataTable } from "@/ui/DataTable";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { counted, formatTime } from "@/values/format";
import { NameInput, Removal, times, usersQuery } from "./shared";

type Token = Api["AccessToken"];
type Created = Api["AccessTokenCreated"];

const DAY_S = 86_400;
const LIFETIMES = [1, 7, 30, 90, 365].map((days) => [String(days * DAY_S), counted(days, "day")] as const);

function NewToken({ onClose }: Closable) {
    const may = useRights();
    const caller = useCaller();
    const { data: users = [] } = useQuery({ ...usersQuery, enabled: may.manageCluster });
    const { data: names = [] } = useQuery(namespacesQuery);
    const [user, setUser] = useState(may.ownTokens ? (caller?.user ?? "") : "");
    const [description, setDescription] = useState("");
    const [lifetime, setLifetime] = useState(String(90 * DAY_S));
    const [namespaces, setNamespaces] = useState<string[]>([]);
    const [readOnly, setReadOnly] = useState(false);
    const scope = { namespaces: namespaces.length > 0 ? namespaces : undefined, read_only: readOnly };
    const { mutate, isPending, error, data } = useAction({
        mutationFn: () =>
            call("post", "/access/tokens", { body: { user, description, ttl_s: Number(lifetime), ...scope } }),
        // Drops the secret from the cache when the dialog closes.
        gcTime: 0,
    });
    if (data) return <Secret created={data} onClose={onClose} />;
    const create = (
        <WriteButton type="submit" variant="contained" disabled={!user} loading={isPending} onClick={() => mutate()}>
            Create
        </WriteButton>
    );
    return (
        <Sheet title="New API token" action={create} onClose={onClose}>
            <Input autoFocus label="What it is for" value={description} onChange={setDescription} />
            {may.manageCluster && (
                <NameInput label="User" known={users.map(({ name }) => name)} value={user} onChange={setUser} />
            )}
            <Choice label="Lifetime" value={lifetime} options={LIFETIMES} onChange={setLifetime} />
            <MultiSelect
                label="Only these namespaces"
                hint="Without any, the token has all roles of its user."
                options={names}
                value={namespaces}
                onChange={setNamespaces}
            />
            <Check label="Read-only" value={readOnly} onChange={setReadOnly} />
            <ErrorAlert error={error} />
        </Sheet>
    );
}

function Secret({ created: { token, user, expires_at }, onClose }: Closable & { created: Created }) {
    return (
        <Sheet title={`The new token of ${user}`} dismiss="Done" action={<CopyButton text={token} />} onClose={onClose}>
            <Alert severity="warning">Copy it now. It is not shown again.</Alert>
            <CopyField label="Token" text={token} />
            <Hint>
                Commands and SDKs read it from <code>THEMIS_TOKEN</code>. It expires on {formatTime(expires_at)}.
            </Hint>
        </Sheet>
    );
}

function Revoke({ token: { token_id, user, kind } }: { token: Token }) {
    const isCurrent = useCaller()?.credential?.token_id === token_id;
    const noun = kind === "api" ? "token" : "session";
    async function revoke() {
        await call("delete", "/access/tokens/{token_id}", { path: { token_id } });
        return `The ${noun} is revoked.`;
    }
    return (
        <>
            <Removal verb="Revoke" what={`the ${noun} ${token_id} of ${user}`} act={revoke}>
                {isCurrent
                    ? "This window uses it, so you will have to log in again."
                    : "Whoever uses it is refused at once."}{" "}
                This cannot be undone.
            </Removal>
            {isCurrent && <Hint> in use here</Hint>}
        </>
    );
}

const scopeOf = ({ read_only, namespaces, saved_query }: Token) =>
    [saved_query ? `the query ${saved_query}` : read_only && "read-only", namespaces?.join(", ")]
        .filter(Boolean)
        .join(" in ") || "all roles";

const COLUMNS: Column<Token>[] = [
    { name: "Id", cell: ({ token_id }) => <code>{token_id}</code> },
    { name: "User", value: ({ user }) => user },
    { name: "For", wraps: true, value: ({ kind, description }) => (kind === "api" ? description : "(login session)") },
    { name: "Scope", value: scopeOf },
    times("Created", ({ created_at }) => created_at),
    times("Expires", ({ expires_at }) => expires_at),
    { name: "Actions", cell: (token) => <Revoke token={token} /> },
];

export function Tokens() {
    const tokens = useQuery({
        queryKey: ["tokens"],
        queryFn: () => call("get", "/access/tokens", {}),
        refetchInterval: POLL_MS,
    });
    const [withSessions, setWithSessions] = useState(false);
    const actions = (
        <>
            <Check label="Show login sessions" value={withSessions} onChange={setWithSessions} />
            <DialogButton variant="contained" dialog={(close) => <NewToken onClose={close} />}>
                New token
            </DialogButton>
        </>
    );
    return (
        <Panel title={useRights().manageCluster ? "Tokens" : "Your tokens"} actions={actions}>
            <RemoteData query={tokens}>
                {({ items }) => (
                    <DataTable
                        label="Tokens"
                        columns={COLUMNS}
                        rows={items.filter(({ kind }) => withSessions || kind === "api")}
                        rowKey={({ token_id }) => token_id}
                        empty="No API tokens."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
