/** Where a namespace's data is, and its conversion to the other placement. */

import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { orNull } from "@/api/errors";
import { useRights } from "@/api/rights";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { Progress } from "@/ui/Progress";
import { count } from "@/values/format";

type Status = Api["PlacementStatus"];

const PLACEMENT = "/namespaces/{namespace}/placement";

const isRunning = (status?: Status | null) =>
    !!status && !["idle", "done", "failed", "canceled"].includes(status.state);

function Convert({ status: { namespace, placement: current }, onClose }: Closable & { status: Status }) {
    // Fixed while the dialog is open, even if somebody else converts the namespace.
    const [placement] = useState<Api["Placement"]>(current === "hashed" ? "colocated" : "hashed");
    async function convert() {
        await call("put", PLACEMENT, { path: { namespace }, body: { placement } });
        return `The conversion of ${namespace} has started.`;
    }
    return (
        <ActionDialog
            danger
            title={`Convert ${namespace} to ${placement}?`}
            verb="Convert"
            act={convert}
            onClose={onClose}
        >
            Its data is copied to {placement === "hashed" ? "all shards" : "one shard"}. Reads go on, but writes are
            refused until the copy is complete. Documents get new versions, and change feed positions expire.
        </ActionDialog>
    );
}

function Cancel({ status: { namespace, placement }, onClose }: Closable & { status: Status }) {
    async function cancel() {
        const { state } = await call("post", `${PLACEMENT}/cancel`, { path: { namespace } });
        return `The conversion of ${namespace} ${state === "done" ? "has already finished" : "is canceled"}.`;
    }
    return (
        <ActionDialog
            title="Cancel the conversion?"
            verb="Cancel conversion"
            dismiss="Keep converting"
            act={cancel}
            onClose={onClose}
        >
            The copy is discarded. The namespace stays {placement}, and takes writes again.
        </ActionDialog>
    );
}

function Action({ status }: { status: Status }) {
    return isRunning(status) ? (
        <DialogButton
            key="cancel"
            disabled={status.state === "publishing" || status.state === "canceling"}
            dialog={(close) => <Cancel status={status} onClose={close} />}
        >
            Cancel conversion
        </DialogButton>
    ) : (
        <DialogButton key="convert" dialog={(close) => <Convert status={status} onClose={close} />}>
            Convert
        </DialogButton>
    );
}

function Conversion({ status }: { status: Status }) {
    const { state, target, error, copied_entities: copied, total_entities: total } = status;
    if (state === "failed")
        return (
            <Alert severity="error">
                The conversion to {target} failed: {error}
            </Alert>
        );
    if (!isRunning(status)) return null;
    return (
        <>
            <Progress label="Conversion" share={Math.min(copied / Math.max(total, 1), 0.99)} />
            <Hint role="status">
                Converting to {target}: {state}, {count(copied)} of {count(total)} entities copied. Writes are refused
                until it ends.
            </Hint>
            {error && <Alert severity="warning">{error}</Alert>}
        </>
    );
}

export function Placement({ namespace }: { namespace: string }) {
    const { monitor, operate } = useRights();
    const path = { namespace };
    // Only operators may see conversions; the others get the placement from the namespace's description.
    const status = useQuery({
        queryKey: ["placement", namespace],
        queryFn: () => orNull(call("get", PLACEMENT, { path }), "namespace_not_found"),
        refetchInterval: ({ state }) => (isRunning(state.data) ? 1000 : POLL_MS),
        enabled: monitor,
    });
    const description = useQuery({
        queryKey: ["namespace", namespace],
        queryFn: () => orNull(call("get", "/namespaces/{namespace}", { path }), "namespace_not_found"),
        enabled: !monitor,
    });
    const { data, error } = monitor ? status : description;
    if (!data && !error) return null;
    return (
        <Panel title="Placement" actions={operate && status.data && <Action status={status.data} />}>
            <ErrorAlert error={error} />
            {data?.placement === "hashed" && <span>Hashed: its data is spread over all shards.</span>}
            {data?.placement === "colocated" && (
                <span>
                    Colocated: its data is on {data.shard}
                    {status.data?.dedicated && ", a dedicated shard"}.
                </span>
            )}
            {monitor && status.data && <Conversion status={status.data} />}
        </Panel>
    );
}
