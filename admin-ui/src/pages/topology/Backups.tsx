import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type Api, call } from "@/api/call";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { bytes, duration, moment } from "@/values/format";

type Backup = Api["ScheduledBackup"];

const COLUMNS: Column<Backup>[] = [
    { name: "Backup", value: (backup) => backup.backup_id },
    { name: "Began", value: (backup) => backup.began_at, cell: (backup) => moment(backup.began_at) },
    { name: "Kind", value: (backup) => (backup.full ? "full" : "incremental") },
    figures("Size", (backup) => backup.size_bytes, bytes),
];

export function Backups() {
    const schedule = useQuery({
        queryKey: ["backups"],
        queryFn: () => call("get", "/api/admin/backups", {}),
        refetchInterval: 10_000,
    });
    return (
        <Panel title="Backups">
            <RemoteData query={schedule}>
                {({ interval_s, failure, items }) => (
                    <>
                        <span>
                            {interval_s
                                ? `A backup is scheduled every ${duration(interval_s)}.`
                                : "This node has no backup schedule: backup.destination is not set."}
                        </span>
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
            <Hint>Backups taken by hand are not shown here; themis-admin backup list shows all at a destination.</Hint>
        </Panel>
    );
}
