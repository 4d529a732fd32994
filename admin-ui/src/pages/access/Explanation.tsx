/** What a user may do in a namespace and why, and its collections as that user sees them. */

import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { ALL } from "@/api/rights";
import { Choice } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { type JsonObject, member, stringify } from "@/values/json";
import { HeldRoles } from "./HeldRoles";
import { grantsQuery } from "./shared";

const DOCUMENTS = 50;

interface Viewpoint {
    namespace: string;
    user: string;
    collection: string;
}

function ViewAs({ namespace, user, collection, onClose }: Viewpoint & Closable) {
    const found = useQuery({
        queryKey: ["view-as", namespace, user, collection],
        gcTime: 0,
        queryFn: async () => {
            const body = { op: "find", namespace, collection, limit: DOCUMENTS } as const;
            const { results } = await call("post", "/documents/read", { body, actAs: { namespace, view_as: user } });
            return results as JsonObject[];
        },
    });
    const columns = (rows: JsonObject[]): Column<JsonObject>[] =>
        [...new Set(rows.flatMap(Object.keys))]
            .filter((name) => name !== "_id" && name !== "_rev")
            .map((name) => ({ name, value: (row) => member(row, name) }));
    return (
        <Sheet title={`${collection}, as ${user} sees it`} width="lg" onClose={onClose}>
            <RemoteData query={found}>
                {(rows) => <DataTable label="Documents" columns={columns(rows)} rows={rows} empty="No documents." />}
            </RemoteData>
            <Hint>Up to {DOCUMENTS} documents. The audit log records this view.</Hint>
        </Sheet>
    );
}

const code = (text?: string) => text && <code>{text}</code>;

const columns = (namespace: string, user: string): Column<Api["AccessRule"]>[] => [
    { name: "Collection", value: ({ collection }) => collection },
    { name: "Role", value: ({ role }) => role },
    { name: "Allows", cell: ({ allow }) => allow.join(", ") },
    { name: "Where", wraps: true, cell: ({ where }) => code(where) ?? "all rows" },
    { name: "Check", cell: ({ check }) => code(check) },
    { name: "Hides", cell: ({ hide }) => hide.join(", ") },
    { name: "Problems", wraps: true, cell: ({ problems }) => problems.join(" ") },
    {
        name: "Actions",
        cell: ({ collection, allow }) =>
            allow.includes("read") && (
                <DialogButton
                    reads
                    aria-label={`View ${collection} as ${user}`}
                    dialog={(close) => <ViewAs {...{ namespace, user, collection }} onClose={close} />}
                >
                    View
                </DialogButton>
            ),
    },
];

function Rules({ namespace, user }: Omit<Viewpoint, "collection">) {
    const explained = useQuery({
        queryKey: ["access", namespace, user],
        queryFn: () => call("get", "/namespaces/{namespace}/access/{user}", { path: { namespace, user } }),
    });
    return (
        <RemoteData query={explained}>
            {({ grants, attributes, rules, absent, mode }) => (
                <>
                    <HeldRoles grants={grants} />
                    <span>
                        Attributes: <code>{stringify(attributes)}</code>
                    </span>
                    <DataTable
                        label="Rules"
                        columns={columns(namespace, user)}
                        rows={rules}
                        rowKey={({ collection, role }) => `${collection}/${role}`}
                        empty="No collections."
                    />
                    {absent.length > 0 && <Hint>Absent for this user: {absent.join(", ")}.</Hint>}
                    {mode !== "enforced" && <Hint>Roles restrict only once access is enforced.</Hint>}
                </>
            )}
        </RemoteData>
    );
}

export function Explanation({ namespace }: { namespace: string }) {
    const { data: grants = [] } = useQuery(grantsQuery);
    const [user, setUser] = useState("");
    const users = new Set(grants.filter((one) => [namespace, ALL].includes(one.namespace)).map((one) => one.user));
    return (
        <Panel
            title="What a user may do"
            actions={<Choice label="User" value={user} options={["", ...users]} onChange={setUser} />}
        >
            {user ? <Rules namespace={namespace} user={user} /> : <Hint>Choose a user.</Hint>}
        </Panel>
    );
}
