import { Alert, Button, Paper, Stack } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { Health } from "@/ui/Health";
import { Hint, Row, Tiles } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { Progress } from "@/ui/Progress";
import { RemoteData } from "@/ui/RemoteData";
import { bytes, count, counted, duration, formatTime } from "@/values/format";
import { instantOf } from "@/values/times";

type Node = Api["NodeEncryption"];

// Each request makes every node read the headers of all its files.
const SETTLED_POLL_MS = 30_000;

const STATES = {
    encrypted: ["healthy", "encrypted"],
    partial: ["degraded", "partly encrypted"],
    plaintext: ["degraded", "not encrypted"],
    unsupported: ["degraded", "cannot encrypt"],
    unreachable: ["down", "does not answer"],
} as const;

const FILES: Column<Api["UnencryptedFile"]>[] = [
    {
        name: "File",
        value: (file) => file.path,
        cell: ({ path, reason }) => (
            <Stack spacing={0}>
                <span>{path}</span>
                <Hint>{reason}</Hint>
            </Stack>
        ),
        wraps: true,
    },
    figures("Size", (file) => file.size_bytes, bytes),
];

function Files({ label, summary, files }: { label: string; summary: string; files: Api["UnencryptedFile"][] }) {
    return (
        files.length > 0 && (
            <details>
                <summary style={{ cursor: "pointer", paddingBlock: 2 }}>{summary}</summary>
                <DataTable label={label} columns={FILES} rows={files} />
            </details>
        )
    );
}

function Unencrypted({ id, coverage }: { id: string; coverage: Api["EncryptionCoverage"] }) {
    const { plaintext_file_count: total, plaintext_files: named, readable_files: readable } = coverage;
    return (
        <>
            <Files
                label={`Plaintext files of ${id}`}
                summary={
                    counted(total, "plaintext file") + (named.length < total ? ` (the ${named.length} largest)` : "")
                }
                files={named}
            />
            <Files
                label={`Readable files of ${id}`}
                summary={`${counted(readable.length, "file")} readable by design`}
                files={readable}
            />
        </>
    );
}

function Keys({ id, keys, now }: { id: string; keys: Api["EncryptionKeys"]; now: number }) {
    const { data_keys, rotation } = keys;
    const age = (since: string) => (
        <time dateTime={since} title={formatTime(since)}>
            {duration(Math.max(0, Math.round((now - instantOf(since)) / 1000)))}
        </time>
    );
    const columns: Column<Api["DataKeyUsage"]>[] = [
        { name: "Data key", cell: (key) => `${key.number} (${key === data_keys.at(-1) ? "current" : "old"})` },
        { name: "Age", cell: (key) => age(key.created_at) },
        figures("Files", (key) => key.files, count),
        figures("Size", (key) => key.size_bytes, bytes),
    ];
    return (
        <>
            <span>
                Master key: set {age(keys.master_key_since)} ago · Recovery key:{" "}
                {keys.has_recovery_key ? "set" : "none"}
            </span>
            <DataTable label={`Data keys of ${id}`} columns={columns} rows={data_keys} sortable={false} />
            {rotation && (
                <>
                    <span>
                        <b>Rotating the data key:</b> {rotation.activity}
                    </span>
                    <Progress label={`Rotation of ${id}`} share={rotation.percent / 100} />
                    <span>
                        {bytes(rotation.remaining_bytes)} in {counted(rotation.remaining_files, "file")} left
                    </span>
                    {rotation.failure && <Alert severity="error">The last attempt failed: {rotation.failure}</Alert>}
                </>
            )}
        </>
    );
}

function HowToEncrypt() {
    return (
        <Hint>
            Create a key with <code>themis-server keys new</code>. Then stop one node at a time, convert it with{" "}
            <code>themis-server encrypt</code>, and start it with <code>--encryption-key-file</code>.
        </Hint>
    );
}

function NodeCard({ node: { node_id: id, state, problem, coverage, keys }, now }: { node: Node; now: number }) {
    const [health, words] = STATES[state];
    return (
        <Paper
            component="article"
            aria-label={`Encryption of ${id}`}
            variant="outlined"
            sx={{ p: 1.5, overflowWrap: "anywhere" }}
        >
            <Stack spacing={1}>
                <Row>
                    <b>{id}</b>
                    <Health is={health}>{words}</Health>
                </Row>
                {problem && <span>No report: {problem}</span>}
                {coverage && (
                    <>
                        <Progress label={`Coverage of ${id}`} share={coverage.percent / 100} />
                        <span>
                            {bytes(coverage.encrypted_bytes)} of {bytes(coverage.total_bytes)} encrypted
                            {state === "partial" && `, ${bytes(coverage.total_bytes - coverage.encrypted_bytes)} not`}
                        </span>
                    </>
                )}
                {state === "plaintext" && <span>It has no master key, so all its files are readable.</span>}
                {keys && <Keys id={id} keys={keys} now={now} />}
                {keys && coverage && <Unencrypted id={id} coverage={coverage} />}
            </Stack>
        </Paper>
    );
}

const isChanging = ({ state, keys }: Node) => state === "unreachable" || Boolean(keys?.rotation);
const isPlaintext = ({ state }: Node) => state === "plaintext";

export function Encryption() {
    const status = useQuery({
        queryKey: ["encryption"],
        queryFn: () => call("get", "/api/admin/encryption", {}),
        refetchInterval: ({ state }) => (state.error || state.data?.items.some(isChanging) ? POLL_MS : SETTLED_POLL_MS),
    });
    return (
        <Panel title="Encryption at rest" actions={<Button onClick={() => void status.refetch()}>Check again</Button>}>
            <RemoteData live query={status}>
                {({ warnings, items }) => (
                    <>
                        {warnings.map((warning) => (
                            <Alert key={warning} severity="warning" role="note" sx={{ py: 0 }}>
                                {warning}
                            </Alert>
                        ))}
                        {items.every(isPlaintext) ? (
                            <span>No node is encrypted: whoever can read a disk can read its data.</span>
                        ) : (
                            <Tiles minimum={380}>
                                {items.map((node) => (
                                    <NodeCard key={node.node_id} node={node} now={status.dataUpdatedAt} />
                                ))}
                            </Tiles>
                        )}
                        {items.some(isPlaintext) && <HowToEncrypt />}
                    </>
                )}
            </RemoteData>
        </Panel>
    );
}
