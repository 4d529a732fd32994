import { Alert, LinearProgress } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type Api, call } from "@/api/call";
import { useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { WriteButton } from "@/ui/controls";
import { CopyButton, CopyField } from "@/ui/copying";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { Progress } from "@/ui/Progress";
import { RemoteData } from "@/ui/RemoteData";
import { bytes, counted, duration, formatTime } from "@/values/format";

type Backup = Api["ScheduledBackup"];

function RestoreSheet({ backup, command, onClose }: Closable & { backup: Backup; command: string }) {
    return (
        <Sheet
            title={`Restore the backup of ${formatTime(backup.began_at)}`}
            width="md"
            dismiss="Close"
            action={<CopyButton text={command} />}
            onClose={onClose}
        >
            <span>
                Run this as an admin of all namespaces, on a machine that can read the destination
                {backup.key_id && ` and has the backup key ${backup.key_id}`}.
            </span>
            <CopyField label="Command" text={command} />
            <span>
                As it is, it replaces nothing, and stops if a collection exists. To replace the live data, add{" "}
                <code>--overwrite</code>. To restore one collection beside the live one, add{" "}
                <code>--collection NAMESPACE/NAME --as NEW_NAME</code>.
            </span>
        </Sheet>
    );
}

function RestoreButton({ backup }: { backup: Backup }) {
    const command = backup.restore_command;
    return (
        command && (
            <DialogButton
                reads
                aria-label={`How to restore ${backup.backup_id}`}
                dialog={(close) => <RestoreSheet backup={backup} command={command} onClose={close} />}
            >
                How to restore
            </DialogButton>
        )
    );
}

const COLUMNS: Column<Backup>[] = [
    { name: "Backup", value: (backup) => backup.backup_id },
    { name: "Began", value: (backup) => backup.began_at, cell: (backup) => formatTime(backup.began_at) },
    { name: "Kind", value: (backup) => (backup.full ? "full" : "incremental") },
    figures("Size", (backup) => backup.size_bytes, bytes),
    { name: "Key", value: (backup) => backup.key_id ?? "none" },
    { name: "Actions", cell: (backup) => <RestoreButton backup={backup} /> },
];

const isBusy = (schedule?: Api["BackupSchedule"]) => Boolean(schedule?.running ?? schedule?.requested);

function BackupProgress({ running }: { running?: Api["RunningBackup"] }) {
    const { entities = 0, entities_total: total = 0 } = running ?? {};
    return (
        <>
            <Hint role="status">
                {running
                    ? `${running.node_id} is taking a backup: ${counted(entities, "entity", "entities")}, ${bytes(running.size_bytes)} so far.`
                    : "The backup begins in a few seconds."}
            </Hint>
            {/* The total leaves out time-series points, which may follow the last entity. */}
            {entities < total ? (
                <Progress label="Backup" share={entities / total} />
            ) : (
                <LinearProgress aria-label="Backup" />
            )}
        </>
    );
}

export function Backups() {
    const { operate } = useRights();
    const schedule = useQuery({
        queryKey: ["backups"],
        queryFn: () => call("get", "/api/admin/backups", {}),
        refetchInterval: ({ state }) => (isBusy(state.data) ? 1000 : 10_000),
    });
    const request = useAction({ mutationFn: () => call("post", "/api/admin/backups/request", {}) });
    const busy = isBusy(schedule.data);
    const actions = operate && (
        <WriteButton
            variant="outlined"
            disabled={!schedule.data?.interval_s || busy}
            loading={request.isPending}
            onClick={() => request.mutate()}
        >
            Back up now
        </WriteButton>
    );
    return (
        <Panel title="Backups" actions={actions}>
            <ErrorAlert error={request.error} />
            <RemoteData query={schedule}>
                {({ interval_s, destination, failure, items, running }) => (
                    <>
                        {interval_s ? (
                            <span style={{ overflowWrap: "anywhere" }}>
                                A backup is written to <code>{destination}</code> every {duration(interval_s)}.
                            </span>
                        ) : (
                            <span>
                                This node has no backup schedule. Set <code>backup.destination</code> on every node, or
                                take a backup with <code>themis-admin backup create FOLDER</code>.
                            </span>
                        )}
                        {busy && <BackupProgress running={running} />}
                        {failure && <Alert severity="error">The last attempt failed on {failure}</Alert>}
                        {items.length > 0 && (
                            <DataTable
                                label="The last scheduled backups"
                                columns={COLUMNS}
                                rows={items}
                                rowKey={(backup) => backup.backup_id}
                            />
                        )}
                    </>
                )}
            </RemoteData>
            <Hint>
                Backups taken with themis-admin backup create are not shown here; themis-admin backup list shows all at
                a destination.
            </Hint>
        </Panel>
    );
}
