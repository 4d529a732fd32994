import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { cache } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { fieldsQuery, type CollectionPath, schemaQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { Editor } from "@/editor/Editor";
import { RemoteData } from "@/ui/RemoteData";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { checked, indented, stringify } from "@/values/json";
import { counted } from "@/values/format";
import { inferSchema } from "./inferSchema";
import { ForeignKeys, Referrers } from "./References";
import { Violations } from "./Violations";

type Rules = Api["CollectionSchema"];

const SCHEMA = "/namespaces/{namespace}/collections/{collection}/schema";
const BLANK = { schema: { type: "object", properties: {}, required: [] }, primary_key: [], checks: {}, generated: {} };

function formatSchema(rules: Pick<Rules, keyof typeof BLANK | "foreign_keys" | "primary_key_index">): string {
    const { schema, primary_key, primary_key_index, checks, generated } = rules;
    const foreign_keys = rules.foreign_keys?.map(({ name, fields, references, on_delete }) => ({
        name,
        fields,
        references,
        on_delete,
    }));
    const keys = {
        primary_key,
        ...(primary_key_index !== undefined && { primary_key_index }),
        foreign_keys: foreign_keys ?? [],
    };
    return indented(stringify({ schema, ...keys, checks, generated }));
}

function EditSchema({
    place,
    rules,
    sample,
    onClose,
}: Closable & { place: CollectionPath; rules: Rules | null; sample?: Api["FieldSample"] }) {
    const [text, setText] = useState(() =>
        formatSchema(rules ?? { ...BLANK, ...(sample && { schema: inferSchema(sample) }) }),
    );
    const [seen, setSeen] = useState(rules && formatSchema(rules));
    const [isOutdated, setOutdated] = useState(false);
    async function save() {
        const stored = await cache.query({ ...schemaQuery(place), staleTime: 0 });
        const current = stored && formatSchema(stored);
        if (current !== seen) {
            setSeen(current);
            setOutdated(true);
            throw new Error(
                "Nothing was set: the schema has changed since you opened it. Cancel to look, or set yours anyway.",
            );
        }
        await call("put", SCHEMA, { path: place, raw: checked(text), once: true });
        return "The schema is set.";
    }
    return (
        <ActionDialog
            title={`Schema of ${place.collection}`}
            width="md"
            verb={isOutdated ? "Set anyway" : "Set"}
            act={save}
            onClose={onClose}
        >
            <Hint>
                <code>schema</code> is a JSON Schema, <code>primary_key</code> a list of fields, and <code>checks</code>{" "}
                are conditions in AQL, as in <code>{'{"positive": "NEW.price > 0"}'}</code>. Each of{" "}
                <code>foreign_keys</code> has <code>fields</code>, <code>references</code> and <code>on_delete</code>.
                What you leave out stays, and an empty value removes it. Documents that are there stay, and are checked.
            </Hint>
            {sample && (
                <Alert severity="info" sx={{ py: 0 }}>
                    Inferred from a sample of {counted(sample.sampled, "document")}. Others may differ: check the types
                    and the required fields.
                </Alert>
            )}
            <Editor label="New schema" value={text} onChange={setText} height="45vh" />
        </ActionDialog>
    );
}

function ValidationStatus({ place, rules }: { place: CollectionPath; rules: Rules }) {
    const { state, violations } = rules;
    if (state === "valid") return <Alert severity="success">All documents conform.</Alert>;
    if (state !== "violated") return <Alert severity="info">The documents are being checked.</Alert>;
    return (
        <>
            <Alert severity="warning">
                {counted(violations, "older document does", "older documents do")} not conform.
            </Alert>
            <Violations label="Documents that do not conform" namespace={place.namespace} status={rules} />
        </>
    );
}

export function Schema({ place }: { place: CollectionPath }) {
    const query = useQuery({ ...schemaQuery(place), refetchInterval: 3000 });
    const { data } = query;
    const manages = useRights().manage(place.namespace);
    const { data: sample } = useQuery({ ...fieldsQuery(place), enabled: manages && data === null });
    async function drop() {
        await call("delete", SCHEMA, { path: place, once: true });
        return "The schema is dropped.";
    }
    const actions = manages && data !== undefined && (
        <>
            {data && (
                <DialogButton
                    color="error"
                    dialog={(close) => (
                        <ActionDialog danger title="Drop the schema?" verb="Drop" act={drop} onClose={close}>
                            The documents stay, and the collection takes any document from then on.
                        </ActionDialog>
                    )}
                >
                    Drop schema
                </DialogButton>
            )}
            {!data && sample && sample.fields.length > 0 && (
                <DialogButton
                    dialog={(close) => <EditSchema place={place} rules={null} sample={sample} onClose={close} />}
                >
                    Start from the sampled fields
                </DialogButton>
            )}
            <DialogButton
                variant="contained"
                dialog={(close) => <EditSchema place={place} rules={data} onClose={close} />}
            >
                {data ? "Change schema" : "Set a schema"}
            </DialogButton>
        </>
    );
    return (
        <>
            <Panel title="Schema" actions={actions}>
                <RemoteData query={query}>
                    {(rules) =>
                        rules ? (
                            <>
                                <ValidationStatus place={place} rules={rules} />
                                {rules.foreign_keys && <ForeignKeys place={place} keys={rules.foreign_keys} />}
                                <Editor label="Schema" value={formatSchema(rules)} height="50vh" />
                            </>
                        ) : (
                            <Hint>No schema: this collection takes any document.</Hint>
                        )
                    }
                </RemoteData>
            </Panel>
            <Referrers place={place} />
        </>
    );
}
