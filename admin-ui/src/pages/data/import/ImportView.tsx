import { Box, Button, LinearProgress, Link, Stack, Typography } from "@mui/material";
import { useRef, useState } from "react";
import { useRights } from "@/api/rights";
import { useAction } from "@/ui/actions";
import { WriteButton } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { NotAllowed } from "@/ui/NotAllowed";
import { Panel } from "@/ui/Panel";
import { href } from "@/ui/route";
import { toCatalogName } from "@/values/format";
import { ImportJob } from "./ImportJob";
import { setJob, upload, useJob } from "./job";

interface Props {
    namespace: string;
    /** Defaults to a collection named after the file. */
    into?: string;
}

function Upload({ namespace, into }: Props) {
    const [share, setShare] = useState(0);
    const chooser = useRef<HTMLInputElement>(null);
    const sending = useRef<AbortController>();
    const { mutate, isPending, error } = useAction({
        mutationFn: async (file: File) => {
            setShare(0);
            sending.current = new AbortController();
            const import_id = await upload(file, setShare, sending.current.signal);
            const collection = into ?? toCatalogName(file.name.replace(/(\.[a-z]\w*)+$/i, ""));
            setJob({ namespace, into }, { import_id, namespace, into, collection, options: {} });
        },
    });
    const take = (files: FileList | null) => {
        if (files?.[0]) mutate(files[0]);
    };
    return (
        <Panel title="File">
            <Box
                sx={{
                    p: 4,
                    display: "grid",
                    gap: 2,
                    placeItems: "center",
                    textAlign: "center",
                    border: "2px dashed",
                    borderColor: "divider",
                    borderRadius: 1,
                }}
                onDragOver={(event) => event.preventDefault()}
                onDrop={(event) => {
                    event.preventDefault();
                    take(event.dataTransfer.files);
                }}
            >
                <input
                    ref={chooser}
                    hidden
                    type="file"
                    onChange={({ target }) => {
                        take(target.files);
                        target.value = "";
                    }}
                />
                {isPending ? (
                    <>
                        <LinearProgress
                            aria-label="Sending the file"
                            variant="determinate"
                            value={share * 100}
                            sx={{ width: "100%" }}
                        />
                        <Button onClick={() => sending.current?.abort(new Error("Stopped. Nothing is imported."))}>
                            Stop sending
                        </Button>
                    </>
                ) : (
                    <WriteButton variant="contained" size="medium" onClick={() => chooser.current?.click()}>
                        Choose a file
                    </WriteButton>
                )}
                <Hint>
                    Or drop it here: CSV, a workbook, JSON or JSON Lines, compressed or not. You see a preview before
                    anything is written.
                </Hint>
            </Box>
            <ErrorAlert error={error} />
        </Panel>
    );
}

export function ImportView(props: Props) {
    const may = useRights();
    const job = useJob(props);
    const { namespace, into } = props;
    if (!may.write(namespace)) return <NotAllowed needs={`writer in ${namespace}`} />;
    return (
        <Stack>
            <Typography variant="h1">
                Import into <Link href={href("data", namespace)}>{namespace}</Link>
                {into && ` / ${into}`}
            </Typography>
            {job ? <ImportJob key={job.import_id} job={job} /> : <Upload {...props} />}
        </Stack>
    );
}
