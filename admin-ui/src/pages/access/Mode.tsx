import { Alert, Chip, Paper, Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { ALL, useCaller } from "@/api/rights";
import { useSession } from "@/api/session";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Hint, Row, Tiles } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { MissingNodes, RemoteData } from "@/ui/RemoteData";
import { count } from "@/values/format";
import { roleOf } from "./HeldRoles";
import { times, usersQuery } from "./shared";

type AccessMode = Api["AccessMode"];

const MODES: { mode: AccessMode; title: string; verb: string; meaning: string }[] = [
    {
        mode: "open",
        title: "Open",
        verb: "Open",
        meaning: "On loopback, the node's user and root may do everything; elsewhere, whoever reaches a node.",
    },
    {
        mode: "observe",
        title: "Observe",
        verb: "Observe",
        meaning: "Everything is still allowed, and the nodes count what would be refused.",
    },
    { mode: "enforced", title: "Enforced", verb: "Enforce", meaning: "Every request needs credentials and a role." },
];

function Admins() {
    const users = useQuery(usersQuery);
    const isAdmin = ({ role, namespace }: Api["Grant"]) => role === "admin" && namespace === ALL;
    return (
        <RemoteData query={users}>
            {(all) => {
                const names = all.filter(({ grants }) => grants.some(isAdmin)).map(({ name }) => name);
                return names.length > 0 ? (
                    <span>
                        Every client without a grant is refused at once. The admins will be: {names.join(", ")}.
                    </span>
                ) : (
                    <Alert severity="warning">First create a user, and make it an admin of all namespaces.</Alert>
                );
            }}
        </RemoteData>
    );
}

function Switch({
    to: { mode, verb, meaning },
    from,
    onClose,
}: Closable & { to: (typeof MODES)[number]; from: AccessMode }) {
    async function set() {
        await call("put", "/access/mode", { body: { mode } });
        if (mode === "enforced" && !useSession.getState().caller?.user) useSession.setState({ phase: "locked" });
        return `The mode is ${mode}.`;
    }
    const opens = from === "enforced";
    return (
        <ActionDialog
            danger={opens || mode === "enforced"}
            title={`Switch to the mode ${mode}?`}
            verb={verb}
            act={set}
            onClose={onClose}
        >
            {mode === "enforced" ? <Admins /> : meaning}
            {opens && <Alert severity="warning">Everybody who reaches a node can then read and drop everything.</Alert>}
        </ActionDialog>
    );
}

function missingRole({ role, namespace }: Api["AccessRefusal"]): string {
    if (!role) return "credentials";
    return namespace ? roleOf({ role, namespace }) : role;
}

const COLUMNS: Column<Api["AccessRefusal"]>[] = [
    { name: "User", value: ({ user }) => user ?? "(unknown)" },
    { name: "Lacks", value: missingRole },
    { name: "Operation", value: ({ operation }) => operation },
    { name: "Address", value: ({ address }) => address },
    figures("Times", (refusal) => refusal.count, count),
    times("Last", ({ last_at }) => last_at),
];

function Refusals({ mode }: { mode: AccessMode }) {
    const refusals = useQuery({
        queryKey: ["refusals"],
        queryFn: () => call("get", "/access/refusals", {}),
        refetchInterval: POLL_MS,
    });
    const isAnonymous = !useCaller()?.user;
    return (
        <Panel title={mode === "enforced" ? "Who was refused" : "Who would be refused"}>
            <Hint>
                Each node counts since its start.
                {isAnonymous && " This console is among them until you log in."}
            </Hint>
            <RemoteData live query={refusals}>
                {({ items, missing }) => (
                    <>
                        <MissingNodes nodes={missing} />
                        <DataTable label="Refusals" columns={COLUMNS} rows={items} empty="Nobody so far." />
                    </>
                )}
            </RemoteData>
        </Panel>
    );
}

export function Mode() {
    const current = useCaller()?.mode ?? "open";
    return (
        <Stack>
            <Panel title="Access mode">
                {current === "open" && (
                    <Alert severity="warning" role="note">
                        This cluster is open. To secure it, add users and grants, observe who would be refused, and then
                        enforce.
                    </Alert>
                )}
                <Tiles minimum={280} sx={{ gridTemplateColumns: { md: "repeat(3, 1fr)" } }}>
                    {MODES.map((one) => (
                        <Paper
                            key={one.mode}
                            variant="outlined"
                            sx={{ p: 2, borderColor: one.mode === current ? "primary.main" : undefined }}
                        >
                            <Row sx={{ justifyContent: "space-between", minHeight: 32, mb: 0.5 }}>
                                <Typography variant="h3">{one.title}</Typography>
                                {one.mode === current ? (
                                    <Chip color="primary" variant="filled" label="Current mode" />
                                ) : (
                                    <DialogButton
                                        variant="outlined"
                                        aria-label={`Switch to ${one.mode}`}
                                        dialog={(close) => <Switch to={one} from={current} onClose={close} />}
                                    >
                                        Switch
                                    </DialogButton>
                                )}
                            </Row>
                            <Hint>{one.meaning}</Hint>
                        </Paper>
                    ))}
                </Tiles>
            </Panel>
            {current !== "open" && <Refusals mode={current} />}
        </Stack>
    );
}
