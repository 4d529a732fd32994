import { call } from "@/api/call";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { abbreviate } from "@/values/format";

export function EndQueryDialog({
    info: { query_id, query },
    onClose,
}: Closable & { info: { query_id: string; query: string } }) {
    async function end(): Promise<string> {
        const { stopped } = await call("delete", "/query/running/{query_id}", { path: { query_id } });
        return stopped ? "The query was stopped." : "The query had already finished.";
    }
    return (
        <ActionDialog danger title="End this query?" verb="End" dismiss="Keep it running" act={end} onClose={onClose}>
            <pre>{abbreviate(query, 600)}</pre>
            It ends with an error and writes nothing, unless it writes in batches or has begun to commit.
        </ActionDialog>
    );
}
