/** Shows the URL of a saved query's rows, and creates a token that can fetch nothing else. */

import { Alert } from "@mui/material";
import { useState } from "react";
import { address, type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { Choice, Input, WriteButton } from "@/ui/controls";
import { type Closable, Sheet } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { MONOSPACE } from "@/ui/theme";
import { formatTime } from "@/values/format";

const FORMATS = [
    ["csv", "CSV"],
    ["json", "JSON"],
] as const;

export function LinkDialog({ namespace, saved, onClose }: Closable & { namespace: string; saved: Api["SavedQuery"] }) {
    const [format, setFormat] = useState<"csv" | "json">("csv");
    const [settable, setSettable] = useState<string[]>([]);
    const parameters = Object.keys(saved.params).filter((name) => !name.startsWith("@"));
    const body = { namespaces: [namespace], saved_query: saved.name, query_parameters: settable };
    const {
        mutate,
        isPending,
        error,
        data: created,
    } = useAction({
        mutationFn: () => call("post", "/access/tokens", { body }),
        // Drops the secret from the cache when the dialog closes.
        gcTime: 0,
    });
    const canCreate = useRights().ownTokens && !created;
    const url = address(`/namespaces/${namespace}/queries/${saved.name}/rows.${format}`);
    if (created) url.searchParams.set("token", created.token);
    const create = canCreate && (
        <WriteButton variant="contained" loading={isPending} onClick={() => mutate()}>
            Add a token
        </WriteButton>
    );
    return (
        <Sheet title={`Link to "${saved.title}"`} dismiss="Close" action={create} onClose={onClose}>
            <Hint>A dashboard or a spreadsheet can fetch the current rows from this URL, unless the query writes.</Hint>
            <Choice label="Format" value={format} options={FORMATS} onChange={setFormat} />
            {canCreate && parameters.length > 0 && (
                <MultiSelect
                    label="Parameters that the token may set"
                    hint="Its holder appends them to the URL, as in &@year=2026."
                    options={parameters}
                    value={settable}
                    onChange={setSettable}
                />
            )}
            <Input
                multiline
                label="URL"
                value={url.href}
                onChange={() => undefined}
                onFocus={({ target }) => target.select()}
                slotProps={{ input: { readOnly: true, sx: { fontFamily: MONOSPACE, wordBreak: "break-all" } } }}
            />
            {created && (
                <Alert severity="warning">
                    Copy it now; it is not shown again. Anyone who has it can read these rows until{" "}
                    {formatTime(created.expires_at)}, unless the query is changed or you revoke the token under Access.
                </Alert>
            )}
            <ErrorAlert error={error} />
        </Sheet>
    );
}
