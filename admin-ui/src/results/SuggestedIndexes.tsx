import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { WriteButton } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { recordWrite } from "@/ui/history";
import { Hint, Row } from "@/ui/layout";
import { notify } from "@/ui/notices";

type Suggestion = Api["IndexSuggestion"];

const describe = ({ collection, fields }: Suggestion) => `${collection} (${fields.join(", ")})`;

function SuggestedIndex({ namespace, index, scope }: { namespace: string; index: Suggestion; scope?: "global" }) {
    const manages = useRights().manage(namespace);
    const { mutate, isPending, isSuccess, error } = useAction({
        mutationFn: () =>
            recordWrite({ namespace, title: `New index on ${describe(index)}` }, async () => {
                await call("post", "/namespaces/{namespace}/collections/{collection}/indexes", {
                    path: { namespace, collection: index.collection },
                    body: { fields: index.fields, scope },
                });
                return `The index on ${describe(index)} is being built.`;
            }),
        onSuccess: (outcome) => notify(outcome),
    });
    return (
        <Row>
            <code>{describe(index)}</code>
            {manages && (
                <WriteButton variant="outlined" loading={isPending} disabled={isSuccess} onClick={() => mutate()}>
                    {scope ? "Create global index" : "Create index"}
                </WriteButton>
            )}
            <ErrorAlert error={error} />
        </Row>
    );
}

interface Props {
    namespace: string;
    advice: Pick<Partial<Api["SlowStatement"]>, "suggested_indexes" | "suggested_routing">;
}

/** What would avoid a statement's scans, or let it ask fewer shards. An admin creates an index with a click. */
export function SuggestedIndexes({ namespace, advice: { suggested_indexes, suggested_routing } }: Props) {
    const offer = (index: Suggestion, scope?: "global") => (
        <SuggestedIndex key={[namespace, describe(index), scope].join()} {...{ namespace, index, scope }} />
    );
    return (
        <>
            {suggested_indexes?.map((index) => offer(index))}
            {suggested_routing?.global_indexes.map((index) => offer(index, "global"))}
            {suggested_routing?.colocation && (
                <Hint>
                    To ask only one shard: <code>themis-admin namespace convert {namespace} --placement colocated</code>
                </Hint>
            )}
        </>
    );
}
