/** Foreign keys, from both sides, and the graphs of a namespace. */

import { Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type Api, call } from "@/api/call";
import { collectionsQuery, graphsQuery, type CollectionPath } from "@/api/catalog";
import { type Column, DataTable } from "@/ui/DataTable";
import { DialogButton, Sheet } from "@/ui/dialogs";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { href } from "@/ui/route";
import { counted } from "@/values/format";
import { Violations } from "./Violations";

const ON_DELETE: Record<Api["OnDelete"], string> = { restrict: "restrict", cascade: "cascade", set_null: "set null" };

function schemaLink(namespace: string, collection: string) {
    return <Link href={href("data", namespace, collection, "schema")}>{collection}</Link>;
}

export function ForeignKeys({ place: { namespace }, keys }: { place: CollectionPath; keys: Api["ForeignKey"][] }) {
    const columns: Column<Api["ForeignKey"]>[] = [
        { name: "Foreign key", value: ({ name }) => name },
        { name: "Fields", value: ({ fields }) => fields.join(", ") },
        { name: "Refers to", cell: ({ references }) => schemaLink(namespace, references) },
        { name: "Its fields", value: ({ referenced_fields }) => referenced_fields.join(", ") || "_key" },
        { name: "On delete", value: ({ on_delete }) => ON_DELETE[on_delete] },
        { name: "Validated", value: ({ validated }) => (validated ? "yes" : "no") },
    ];
    return <DataTable label="Foreign keys" columns={columns} rows={keys} />;
}

export function Referrers({ place: { namespace, collection } }: { place: CollectionPath }) {
    const referrers = useQuery(collectionsQuery(namespace)).data?.find(
        ({ name }) => name === collection,
    )?.referenced_by;
    const columns: Column<Api["Referrer"]>[] = [
        { name: "Collection", cell: (referrer) => schemaLink(namespace, referrer.collection) },
        { name: "Fields", value: ({ fields }) => fields.join(", ") },
        { name: "Constraint", value: ({ constraint, is_graph }) => (is_graph ? `graph ${constraint}` : constraint) },
        { name: "On delete", value: ({ on_delete }) => ON_DELETE[on_delete] },
    ];
    return (
        referrers && (
            <Panel title="Referenced by">
                <DataTable label="Referenced by" columns={columns} rows={referrers} />
            </Panel>
        )
    );
}

function Integrity({ graph: { namespace, name } }: { graph: Api["Graph"] }) {
    const { data } = useQuery({
        queryKey: ["graph", namespace, name],
        queryFn: () => call("get", "/namespaces/{namespace}/graphs/{graph}", { path: { namespace, graph: name } }),
        refetchInterval: 3000,
    });
    if (data?.state === "checking") return "enforced; older edges are being checked";
    if (!data?.violations) return "enforced";
    const list = (close: () => void) => (
        <Sheet title={`Edges of ${name} that lack an end`} width="lg" onClose={close}>
            <Violations label="Edges that lack an end" namespace={namespace} status={data} qualified />
        </Sheet>
    );
    return (
        <>
            enforced;{" "}
            <DialogButton reads color="warning" dialog={list}>
                {counted(data.violations, "older edge lacks", "older edges lack")} an end
            </DialogButton>
        </>
    );
}

const GRAPH_COLUMNS: Column<Api["Graph"]>[] = [
    { name: "Name", value: ({ name }) => name },
    {
        name: "Edges",
        wraps: true,
        value: ({ edge_definitions }) =>
            edge_definitions
                .map(({ collection, from, to }) => `${collection}: ${from.join(", ")} → ${to.join(", ")}`)
                .join("; "),
    },
    { name: "Integrity", cell: (graph) => (graph.integrity ? <Integrity graph={graph} /> : "not enforced") },
];

export function Graphs({ namespace }: { namespace: string }) {
    const graphs = useQuery(graphsQuery(namespace));
    return (
        <Panel title="Named graphs">
            <RemoteData query={graphs}>
                {(rows) => (
                    <DataTable
                        label="Graphs"
                        columns={GRAPH_COLUMNS}
                        rows={rows}
                        rowKey={({ name }) => name}
                        pageSize={25}
                        empty="No named graphs. Create one with an SDK or a schema file."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
