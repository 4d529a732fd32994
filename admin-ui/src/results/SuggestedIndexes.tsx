import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { WriteButton } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { recordWrite } from "@/ui/history";
import { Row } from "@/ui/layout";
import { notify } from "@/ui/notices";

type Suggestion = Api["IndexSuggestion"];

const describe = ({ collection, fields }: Suggestion) => `${collection} (${fields.join(", ")})`;

function SuggestedIndex({ namespace, index }: { namespace: string; index: Suggestion }) {
    const manages = useRights().manage(namespace);
    const { mutate, isPending, isSuccess, error } = useAction({
        mutationFn: () =>
            recordWrite({ namespace, title: `New index on ${describe(index)}` }, async () => {
                await call("post", "/namespaces/{namespace}/collections/{collection}/indexes", {
                    path: { namespace, collection: index.collection },
                    body: { fields: index.fields },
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
                    Create index
                </WriteButton>
            )}
            <ErrorAlert error={error} />
        </Row>
    );
}

/** The indexes that would avoid a statement's scans. An admin of the namespace creates one with a click. */
export function SuggestedIndexes({ namespace, indexes }: { namespace: string; indexes: Suggestion[] }) {
    return indexes.map((index) => (
        <SuggestedIndex key={`${namespace} ${describe(index)}`} namespace={namespace} index={index} />
    ));
}
