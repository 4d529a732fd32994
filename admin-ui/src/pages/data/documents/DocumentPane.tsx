import { mdiClose } from "@mdi/js";
import { Button } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useMemo, useRef, useState } from "react";
import { useRights } from "@/api/rights";
import { Editor } from "@/editor/Editor";
import { MemberValue } from "@/results/MemberValue";
import { ParentLink, referencesOf, useForeignKeys } from "@/results/ParentLink";
import { useAction } from "@/ui/actions";
import { RemoteData } from "@/ui/RemoteData";
import { IconAction, WriteButton } from "@/ui/controls";
import { type Closable, DialogButton } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { notify } from "@/ui/notices";
import { Panel } from "@/ui/Panel";
import { isEmbedding } from "@/values/embeddings";
import { indented, type JsonObject, parse } from "@/values/json";
import { abbreviate, bytes } from "@/values/format";
import { isEnd } from "@/values/references";
import { ConflictDialog } from "./ConflictDialog";
import { DeleteDialog } from "./DeleteDialog";
import { type Draft, setDraft, settle, useDraft } from "./drafts";
import { type Address, documentQuery, read, revisionOf, save as saveDocument, type Version } from "./stored";

const RELATED_MAX = 8;

/** Links to related documents: the parents of foreign keys, the ends of an edge, and similar embeddings. */
function RelatedLinks({ address: { namespace, collection, key }, text }: { address: Address; text: string }) {
    const document = useMemo(() => parse(text) as JsonObject, [text]);
    const related = Object.entries(document).filter(([name, value]) => isEnd(name) || isEmbedding(name, value));
    const references = referencesOf(document, useForeignKeys({ namespace, collection }));
    return (
        related.length + references.length > 0 && (
            <Row sx={{ columnGap: 3 }}>
                {references.map((reference, position) => (
                    <span key={position}>
                        {reference.fields.join(", ")}:{" "}
                        <ParentLink namespace={namespace} reference={reference}>
                            {abbreviate(reference.values.map(String).join(", "), 40)}
                        </ParentLink>
                    </span>
                ))}
                {related.slice(0, RELATED_MAX).map(([name, value]) => (
                    <span key={name}>
                        {name}:{" "}
                        <MemberValue
                            namespace={namespace}
                            row={{ _id: `${collection}/${key}` }}
                            name={name}
                            value={value}
                        />
                    </span>
                ))}
            </Row>
        )
    );
}

function DocumentEditor({
    address,
    base,
    draft,
    onClose,
}: Closable & { address: Address; base: Version; draft?: Draft }) {
    const writes = useRights().edit(address.namespace);
    const original = useMemo(() => indented(base.text), [base.text]);
    const size = useMemo(() => new Blob([base.text]).size, [base.text]);
    const [conflict, setConflict] = useState<{ mine: Draft; theirs: Version | null }>();
    const { mutate, isPending, error, reset } = useAction({
        mutationFn: async (mine: Draft) => {
            const saved = await saveDocument(address, mine.text, mine.base);
            if (saved) {
                settle(address, mine, saved);
                notify("The document is saved.");
            } else {
                setConflict({ mine, theirs: await read(address) });
            }
        },
    });
    const save = () => {
        if (writes && draft) mutate(draft);
    };
    const edit = (text: string) => setDraft(address, text === original && !isPending ? undefined : { base, text });
    const discard = () => {
        setDraft(address, undefined);
        reset();
    };
    return (
        <>
            <RelatedLinks address={address} text={base.text} />
            <Editor
                label="Document"
                height="max(300px, 100vh - 350px)"
                value={draft?.text ?? original}
                onChange={writes ? edit : undefined}
                onSubmit={save}
            />
            <Row>
                {writes && (
                    <WriteButton variant="contained" disabled={!draft} loading={isPending} onClick={save}>
                        Save
                    </WriteButton>
                )}
                {(writes || draft) && (
                    <Button disabled={!draft} onClick={discard}>
                        Discard
                    </Button>
                )}
                <Hint sx={{ mr: "auto" }}>
                    {bytes(size)}
                    {draft && ", not saved"}
                </Hint>
                {writes && (
                    <DialogButton
                        color="error"
                        dialog={(close) => (
                            <DeleteDialog
                                place={{ namespace: address.namespace, collection: address.collection }}
                                documents={[{ _key: address.key, _rev: revisionOf(base) }]}
                                onDeleted={onClose}
                                onClose={close}
                            />
                        )}
                    >
                        Delete
                    </DialogButton>
                )}
            </Row>
            <ErrorAlert error={error} />
            {conflict && (
                <ConflictDialog
                    address={address}
                    {...conflict}
                    onSaved={() => setDraft(address, undefined)}
                    onClose={() => setConflict(undefined)}
                />
            )}
        </>
    );
}

export function DocumentPane({ address, onClose }: Closable & { address: Address }) {
    const stored = useQuery(documentQuery(address));
    const draft = useDraft(address);
    const base = draft?.base ?? stored.data;
    const pane = useRef<HTMLDivElement>(null);
    // On a narrow screen it is below the list.
    useEffect(() => {
        pane.current?.scrollIntoView({ block: "nearest" });
    }, [stored.isPending]);
    return (
        <div ref={pane}>
            <Panel
                title={address.key}
                actions={<IconAction icon={mdiClose} label="Close the document" onClick={onClose} />}
            >
                <RemoteData query={stored}>{(found) => !found && <Hint>No document has this key.</Hint>}</RemoteData>
                {base && <DocumentEditor address={address} base={base} draft={draft} onClose={onClose} />}
            </Panel>
        </div>
    );
}
