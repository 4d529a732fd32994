import { Alert, Button } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { namespacesQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { Choice, Input } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { Health } from "@/ui/Health";
import { Hint, Row, Tiles } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { MissingNodes, RemoteData } from "@/ui/RemoteData";
import { count, formatTime } from "@/values/format";
import { indented, stringify } from "@/values/json";

type Event = Api["AuditEvent"];

const PAGE = 100;
const ANY = ["", "any"] as const;
const KINDS: Record<Api["AuditKind"], string> = {
    administration: "administration",
    login: "login",
    login_failed: "failed login",
    refused: "refused",
    would_refuse: "would be refused",
    data: "data access",
    notice: "notice",
};
const BLANK = { user: "", namespace: "", collection: "", kind: "", operation: "", since: "", until: "" };
type Filter = typeof BLANK;

function Filters({ onApply }: { onApply: (filter: Filter) => void }) {
    const may = useRights();
    const { data: names = [] } = useQuery(namespacesQuery);
    const [filter, setFilter] = useState(BLANK);
    const field = (name: keyof Filter) => ({
        value: filter[name],
        onChange: (value: string) => setFilter({ ...filter, [name]: value }),
    });
    const time = {
        type: "datetime-local",
        slotProps: { inputLabel: { shrink: true } },
        sx: { gridColumn: { xs: "1 / -1", sm: "span 2", lg: "auto" } },
    };
    return (
        <form
            onSubmit={(event) => {
                event.preventDefault();
                onApply(filter);
            }}
        >
            <Tiles minimum={150} sx={{ gap: 1.5, gridTemplateColumns: { lg: "repeat(5, 1fr) 210px 210px auto" } }}>
                <Input label="User" {...field("user")} />
                {may.manageCluster ? (
                    // A dropped namespace still has events.
                    <Input label="Namespace" {...field("namespace")} />
                ) : (
                    <Choice
                        label="Namespace"
                        options={[ANY, ...names.filter((name) => may.manage(name))]}
                        {...field("namespace")}
                    />
                )}
                <Input label="Collection" {...field("collection")} />
                <Choice label="Kind" options={[ANY, ...Object.entries(KINDS)]} {...field("kind")} />
                <Input label="Operation" placeholder="such as drop" {...field("operation")} />
                <Input label="From" {...time} {...field("since")} />
                <Input label="Before" {...time} {...field("until")} />
                <Button type="submit" variant="contained">
                    Search
                </Button>
            </Tiles>
        </form>
    );
}

function Details({ event }: { event: Event }) {
    return (
        <DialogButton
            reads
            sx={{ ml: -0.5, fontWeight: 400 }}
            dialog={(close) => (
                <Sheet title="Audit event" onClose={close}>
                    <pre tabIndex={0}>{indented(stringify(event))}</pre>
                </Sheet>
            )}
        >
            {formatTime(event.time)}
        </DialogButton>
    );
}

function Kind({ event: { kind } }: { event: Event }) {
    const isRefusal = kind === "refused" || kind === "login_failed" || kind === "would_refuse";
    return isRefusal ? <Health is="degraded">{KINDS[kind]}</Health> : KINDS[kind];
}

const summaryOf = ({ target, role, details = {} }: Event) =>
    [target, role && `needs ${role}`, ...Object.entries(details).map(([name, value]) => `${name}: ${String(value)}`)]
        .filter(Boolean)
        .join(" · ");

const COLUMNS: Column<Event>[] = [
    { name: "Time", cell: (event) => <Details event={event} /> },
    { name: "Kind", cell: (event) => <Kind event={event} /> },
    { name: "User", value: ({ user, acting_for }) => (acting_for ? `${user ?? ""} for ${acting_for}` : user) },
    { name: "Operation", value: ({ operation }) => operation },
    { name: "Namespace", value: ({ namespace }) => namespace },
    { name: "Status", value: ({ status }) => status },
    { name: "Address", value: ({ address }) => address },
    { name: "Details", value: summaryOf },
];

const CHAINS: Column<Api["AuditChain"]>[] = [
    { name: "Node", value: ({ node_id }) => node_id },
    { name: "Log", value: ({ log }) => log },
    figures("Events", ({ events }) => events, count),
    { name: "Findings", wraps: true, cell: ({ problems, notes }) => [...problems, ...notes].join(" ") },
];

function Verdict({ result: { items, missing } }: { result: Api["AuditVerification"] }) {
    const isDamaged = items.some(({ problems }) => problems.length > 0);
    return (
        <>
            {isDamaged && <Alert severity="error">The log is damaged: see the findings below.</Alert>}
            {!isDamaged && missing.length === 0 && <Alert severity="success">All hash chains are intact.</Alert>}
            {missing.length > 0 && (
                <Alert severity="warning">
                    Not checked, for lack of an answer: {missing.join(", ")}.{" "}
                    {!isDamaged && "The logs of the other nodes are intact."}
                </Alert>
            )}
        </>
    );
}

function Verification({ onClose }: Closable) {
    const query = useQuery({
        queryKey: ["audit-verified"],
        queryFn: ({ signal }) => call("get", "/access/audit/verification", { signal, deadlineMs: null }),
        staleTime: "static",
        gcTime: 0,
    });
    return (
        <Sheet title="Verify the audit log" width="md" onClose={onClose}>
            <RemoteData live query={query}>
                {(result) => (
                    <>
                        <Verdict result={result} />
                        <DataTable label="Hash chains" columns={CHAINS} rows={result.items} />
                    </>
                )}
            </RemoteData>
        </Sheet>
    );
}

function parametersOf({ since, until, ...names }: Filter) {
    const instant = (local: string) => local && new Date(local).toISOString();
    const all = Object.entries({ ...names, since: instant(since), until: instant(until) });
    return Object.fromEntries(all.map(([name, value]) => [name, value.trim() || undefined]));
}

export function Audit() {
    const may = useRights();
    // `searches` makes a repeated search refetch.
    const [{ filter, pages, searches }, setView] = useState({ filter: BLANK, pages: [] as string[], searches: 0 });
    const turn = (to: string[]) => setView({ filter, pages: to, searches });
    const page = pages.at(-1);
    const events = useQuery({
        queryKey: ["audit", filter, page, searches],
        queryFn: ({ signal }) =>
            call("get", "/access/audit", { query: { ...parametersOf(filter), limit: PAGE, page }, signal }),
        gcTime: 0,
    });
    const next = events.data?.next_page;
    const actions = may.manageCluster && (
        <DialogButton reads dialog={(close) => <Verification onClose={close} />}>
            Verify
        </DialogButton>
    );
    return (
        <Panel title="Audit log" actions={actions}>
            <Filters onApply={(wanted) => setView({ filter: wanted, pages: [], searches: searches + 1 })} />
            <RemoteData live query={events}>
                {({ items, missing, warnings }) => (
                    <>
                        <MissingNodes nodes={missing} />
                        {warnings.map((warning) => (
                            <Alert key={warning} severity="warning" role="note">
                                {warning}
                            </Alert>
                        ))}
                        <DataTable
                            label="Audit events"
                            columns={COLUMNS}
                            rows={items}
                            rowKey={({ node_id, log, sequence }) => `${node_id}/${log}/${sequence}`}
                            sortable={false}
                            empty="No events match."
                        />
                    </>
                )}
            </RemoteData>
            {(page ?? next) && (
                <Row sx={{ justifyContent: "end" }}>
                    <Hint aria-live="polite">Page {pages.length + 1}</Hint>
                    <Button disabled={!page} onClick={() => turn(pages.slice(0, -1))}>
                        Newer
                    </Button>
                    <Button disabled={events.isFetched && !next} onClick={() => next && turn([...pages, next])}>
                        Older
                    </Button>
                </Row>
            )}
        </Panel>
    );
}
