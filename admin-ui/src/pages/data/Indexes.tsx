import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { type CollectionPath, indexesQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { RemoteData, MissingNodes } from "@/ui/RemoteData";
import { Check, Choice, Input } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { Health } from "@/ui/Health";
import { Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { Progress } from "@/ui/Progress";
import { abbreviate, count, counted, duration } from "@/values/format";
import { indexFields } from "@/values/indexFields";

const INDEXES = "/namespaces/{namespace}/collections/{collection}/indexes";
const TYPES = [
    ["persistent", "persistent: finds values and ranges"],
    ["geo", "geo: finds places"],
    ["ttl", "ttl: deletes documents when they expire"],
    ["vector", "vector: finds nearest neighbors"],
    ["fulltext", "fulltext: finds words in texts"],
] as const;

const SCOPES = [
    ["local", "local: a lookup reads every shard"],
    ["global", "global: a lookup by the first field reads one shard"],
] as const;

const FIELDS: Record<Api["IndexType"], string> = {
    persistent: "With commas between: origin, address.city, tags[*], LOWER(email)",
    geo: "One with GeoJSON or [longitude, latitude], or two: lat, lon",
    ttl: "The one that holds the timestamp",
    vector: "The top-level field that holds the vectors: embedding",
    fulltext: "Top-level fields, with commas between: title, body",
};

const isWhole = (text: string) => /^\d+$/.test(text);

function NewIndex({ place, onClose }: Closable & { place: CollectionPath }) {
    const [fields, setFields] = useState("");
    const [type, setType] = useState<Api["IndexType"]>("persistent");
    const [scope, setScope] = useState<Api["IndexScope"]>("local");
    const [sparse, setSparse] = useState(false);
    const [unique, setUnique] = useState(false);
    const [seconds, setSeconds] = useState("");
    const [dimensions, setDimensions] = useState("");
    const [analyzer, setAnalyzer] = useState("text_en");
    const [where, setWhere] = useState("");
    const expires = type === "ttl";
    const mayBePartial = expires || type === "persistent";
    const isComplete = (!expires || isWhole(seconds)) && (type !== "vector" || isWhole(dimensions));
    async function create() {
        const body = {
            fields: indexFields(fields),
            type,
            where: mayBePartial && where.trim() ? where : undefined,
            scope: type === "persistent" ? scope : undefined,
            sparse: type === "persistent" ? sparse : undefined,
            unique: type === "persistent" ? unique : undefined,
            expire_after_s: expires ? Number(seconds) : undefined,
            dimensions: type === "vector" ? Number(dimensions) : undefined,
            analyzer: type === "fulltext" ? analyzer.trim() : undefined,
        };
        const { name } = await call("post", INDEXES, { path: place, body, once: true });
        return body.unique ? `The index ${name} is unique once it is ready.` : `The index ${name} is created.`;
    }
    return (
        <ActionDialog
            title="New index"
            verb="Create"
            danger={expires}
            ready={indexFields(fields).length > 0 && isComplete}
            act={create}
            onClose={onClose}
        >
            <Input autoFocus label="Fields" helperText={FIELDS[type]} value={fields} onChange={setFields} />
            <Choice label="Type" value={type} options={TYPES} onChange={setType} />
            {type === "persistent" && (
                <>
                    <Choice
                        label="Scope"
                        helperText="A global index keeps a copy of each document, so writes cost more."
                        value={scope}
                        options={SCOPES}
                        onChange={setScope}
                    />
                    <Check label="Unique: no two documents may share a value" value={unique} onChange={setUnique} />
                    <Check label="Sparse: skip documents that lack a field" value={sparse} onChange={setSparse} />
                </>
            )}
            {mayBePartial && (
                <Input
                    label="Condition"
                    helperText="Optional. Only documents that satisfy it are indexed: deleted != true"
                    value={where}
                    onChange={setWhere}
                />
            )}
            {expires && (
                <Input
                    label="Seconds after the timestamp in the field"
                    helperText="Documents that have already expired are deleted at once."
                    value={seconds}
                    onChange={setSeconds}
                />
            )}
            {type === "vector" && (
                <Input
                    label="Dimensions"
                    helperText="The number of elements of each vector. One index serves all metrics."
                    value={dimensions}
                    onChange={setDimensions}
                />
            )}
            {type === "fulltext" && (
                <Input
                    label="Analyzer"
                    helperText="The one that your searches name: text_en for English, text_de for German, and so on."
                    value={analyzer}
                    onChange={setAnalyzer}
                />
            )}
        </ActionDialog>
    );
}

const VERIFIED: Column<Api["IndexOnNode"]>[] = [
    { name: "Node", value: (node) => node.node_id },
    figures("Documents", (node) => node.documents, count),
    figures("Entries", (node) => node.entries, count),
    figures("Lacking", (node) => node.lacking, count),
    figures("Surplus", (node) => node.surplus, count),
];

const CLAIMS: Column<Api["IndexClaims"]>[] = [
    figures("Unique values", (claims) => claims.values, count),
    figures("Lacking", (claims) => claims.lacking, count),
    figures("Surplus", (claims) => claims.surplus, count),
];

const COPIES: Column<Api["IndexCopies"]>[] = [
    figures("Documents with a global copy", (copies) => copies.documents, count),
    figures("Lacking", (copies) => copies.lacking, count),
    figures("Surplus", (copies) => copies.surplus, count),
];

function Verification({ path, onClose }: Closable & { path: CollectionPath & { index: string } }) {
    const query = useQuery({
        queryKey: ["verified", path],
        queryFn: ({ signal }) => call("post", `${INDEXES}/{index}/verify`, { path, signal, deadlineMs: null }),
        staleTime: "static",
        gcTime: 0,
        refetchInterval: false,
    });
    return (
        <Sheet title={`Verify ${path.index}`} onClose={onClose}>
            <RemoteData query={query}>
                {({ sound, nodes, missing, claims, copies }) => (
                    <>
                        <Alert severity={sound ? "success" : "error"}>
                            {sound
                                ? "The index is consistent with the documents."
                                : "The index is wrong. Drop it and create it again."}
                        </Alert>
                        <MissingNodes nodes={missing} />
                        <DataTable label="By node" columns={VERIFIED} rows={nodes} />
                        {claims && <DataTable label="Unique values" columns={CLAIMS} rows={[claims]} />}
                        {copies && <DataTable label="Global copies" columns={COPIES} rows={[copies]} />}
                    </>
                )}
            </RemoteData>
        </Sheet>
    );
}

function Failure({ index, onClose }: Closable & { index: Api["Index"] }) {
    const columns: Column<Api["Duplicate"]>[] = [
        { name: index.fields.join(", "), value: ({ values }) => values.map((value) => abbreviate(value)).join(", ") },
        { name: "Keys of the documents", value: ({ keys }) => keys.join(", ") },
    ];
    return (
        <Sheet title={`The index ${index.name} failed`} width="md" onClose={onClose}>
            <Alert severity="error">{index.error?.detail}</Alert>
            {!!index.duplicates?.length && <DataTable label="Duplicates" columns={columns} rows={index.duplicates} />}
        </Sheet>
    );
}

function described({ type, unique, sparse, expire_after_s: after, dimensions, analyzer }: Api["Index"]): string {
    const expiry = after !== undefined && `after ${duration(after)}`;
    return [
        type,
        unique && "unique",
        sparse && "sparse",
        expiry,
        dimensions && counted(dimensions, "dimension"),
        analyzer,
    ]
        .filter(Boolean)
        .join(", ");
}

function State({ index: { name, state, progress, paused } }: { index: Api["Index"] }) {
    if (state === "building")
        return (
            <Row sx={{ flexWrap: "nowrap" }}>
                {paused ? "paused" : "building"} <Progress label={`Build of ${name}`} share={progress} />
            </Row>
        );
    return <Health is={state === "ready" ? "healthy" : "down"}>{state}</Health>;
}

function Actions({ place, index }: { place: CollectionPath; index: Api["Index"] }) {
    const path = { ...place, index: index.name };
    const manages = useRights().manage(place.namespace);
    const isSearch = index.type === "vector" || index.type === "fulltext";
    async function drop() {
        await call("delete", `${INDEXES}/{index}`, { path, once: true });
        return `The index ${path.index} is dropped.`;
    }
    return (
        <>
            {index.state === "failed" ? (
                <DialogButton
                    reads
                    aria-label={`Details of ${path.index}`}
                    dialog={(close) => <Failure index={index} onClose={close} />}
                >
                    Details
                </DialogButton>
            ) : (
                manages &&
                !isSearch && (
                    <DialogButton
                        reads
                        aria-label={`Verify ${path.index}`}
                        dialog={(close) => <Verification path={path} onClose={close} />}
                    >
                        Verify
                    </DialogButton>
                )
            )}
            {manages && (
                <DialogButton
                    color="error"
                    aria-label={`Drop ${path.index}`}
                    dialog={(close) => (
                        <ActionDialog
                            danger
                            title={`Drop the index ${path.index}?`}
                            verb="Drop"
                            act={drop}
                            onClose={close}
                        >
                            The documents stay.{" "}
                            {isSearch
                                ? "Searches still work, but may have to wait for an index to be built."
                                : "Queries that use the index become slower."}
                            {index.unique && " Its values no longer have to be unique."}
                        </ActionDialog>
                    )}
                >
                    Drop
                </DialogButton>
            )}
        </>
    );
}

export function Indexes({ place }: { place: CollectionPath }) {
    const manages = useRights().manage(place.namespace);
    const query = useQuery({
        ...indexesQuery(place),
        refetchInterval: ({ state }) => (state.data?.some((index) => index.state === "building") ? 1000 : POLL_MS),
    });
    const columns: Column<Api["Index"]>[] = [
        { name: "Name", value: ({ name }) => name },
        { name: "Fields", value: ({ fields, where }) => fields.join(", ") + (where ? ` where ${where}` : "") },
        { name: "Stored values", value: ({ stored }) => stored?.join(", ") },
        { name: "Type", value: described },
        { name: "Scope", value: ({ scope }) => scope },
        { name: "State", cell: (index) => <State index={index} /> },
    ];
    if (manages || query.data?.some(({ state }) => state === "failed"))
        columns.push({ name: "Actions", cell: (index) => <Actions place={place} index={index} /> });
    return (
        <Panel
            title="Indexes"
            actions={
                manages && (
                    <DialogButton variant="contained" dialog={(close) => <NewIndex place={place} onClose={close} />}>
                        New index
                    </DialogButton>
                )
            }
        >
            <RemoteData query={query}>
                {(indexes) => (
                    <DataTable
                        label="Indexes"
                        columns={columns}
                        rows={indexes}
                        rowKey={({ name }) => name}
                        empty="No indexes. Documents are found by their keys without one."
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
