/** An uploaded file, from its preview to the end of its import. */

import { Alert, Box, Button, LinearProgress, Stack } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { cache } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { useAction } from "@/ui/actions";
import { RemoteData } from "@/ui/RemoteData";
import { Input, WriteButton } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { noteWrite } from "@/ui/history";
import { Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { go } from "@/ui/route";
import { withChoice, forget, setJob, startLoad, withOption, withoutFormat, type Job, type Settings } from "./job";
import { Ambiguities, Preview, Progress, sumsOf } from "./reports";
import { ReadingOptions, StoringOptions } from "./settings";

const isBusy = (found?: Api["FileImport"]) => found?.state === "reading" || found?.state === "loading";

/** Keeps the history's entry of an import up to date. */
function recorded({ namespace, load }: Job, found: Api["FileImport"]): Api["FileImport"] {
    if (found.progress && load) {
        const outcome = sumsOf(found.progress) + (found.state === "done" ? "" : ` (${found.state})`);
        noteWrite(load.id, { namespace, title: `Import ${found.file_name} into ${load.collection}` }, outcome);
    }
    return found;
}

export function ImportJob({ job }: { job: Job }) {
    const { import_id, namespace, collection, options } = job;
    const path = { import_id };
    const queryKey = ["import", import_id];
    const query = useQuery({
        queryKey,
        queryFn: async () => recorded(job, await call("get", "/imports/{import_id}", { path })),
        // Polling also keeps the upload from expiring.
        refetchInterval: ({ state }) => (isBusy(state.data) ? 400 : 30_000),
    });
    const step = useAction({
        mutationFn: (ask: () => Promise<Api["FileImport"]>) => ask(),
        onSuccess: (found) => cache.setQueryData(queryKey, found),
        scope: { id: import_id },
    });
    // The previous preview stays while the next one loads, which preserves the focus.
    const [preview, setPreview] = useState<Api["ImportPreview"]>();
    if (query.data?.preview && query.data.preview !== preview) setPreview(query.data.preview);

    const change = (changed: Settings) => {
        setJob(job, { ...job, options: changed });
        if (!changed.edge_from !== !changed.edge_to) return; // the other end is still to be chosen
        step.mutate(() => call("post", "/imports/{import_id}/preview", { path, body: { options: changed } }));
    };
    const start = () => step.mutate(() => startLoad(job, query.data?.size ?? 0));
    const cancel = () => step.mutate(() => call("post", "/imports/{import_id}/cancel", { path }));
    const leave = () => {
        setJob(job, undefined);
        // The node deletes an abandoned upload when it expires.
        forget(import_id).catch(console.warn);
    };

    const state = query.data?.state;
    const hasStarted = state === "loading" || state === "done";
    const settings = {
        options,
        set: (name: keyof Settings, value: unknown) => change(withOption(options, name, value)),
    };
    return (
        <Box
            sx={{
                display: "grid",
                gap: 2,
                alignItems: "start",
                gridTemplateColumns: { xs: "minmax(0, 1fr)", md: hasStarted ? undefined : "minmax(0, 1fr) 340px" },
            }}
        >
            <Panel
                title={query.data?.file_name ?? "File"}
                actions={
                    state === "loading" ? (
                        <Button color="error" onClick={cancel}>
                            Stop
                        </Button>
                    ) : (
                        <Button onClick={leave}>Another file</Button>
                    )
                }
            >
                <ErrorAlert error={step.error} />
                <RemoteData query={query}>
                    {(found) => (
                        <>
                            {isBusy(found) && (
                                <LinearProgress
                                    aria-label={`${found.state} the file`}
                                    variant={found.progress ? "determinate" : "indeterminate"}
                                    value={found.progress && found.progress.share * 100}
                                />
                            )}
                            {found.error && <Alert severity="error">{found.error}</Alert>}
                            {state === "cancelled" && (
                                <Alert severity="warning">
                                    {job.load?.staged
                                        ? "Stopped. The collection was not created; Import starts over."
                                        : "Stopped. The rows that are stored stay; Import stores the others."}
                                </Alert>
                            )}
                            <Ambiguities
                                questions={found.questions}
                                onAnswer={(choice) => change(withChoice(options, choice))}
                            />
                            {found.progress && (
                                <Progress importId={import_id} progress={found.progress} done={state === "done"} />
                            )}
                            {preview && !hasStarted && (
                                <Preview preview={preview} current={state === "previewed"} {...settings} />
                            )}
                        </>
                    )}
                </RemoteData>
                {state === "done" && (
                    <Row>
                        <Button
                            variant="contained"
                            onClick={() => {
                                go("data", namespace, collection);
                                leave();
                            }}
                        >
                            Open {collection}
                        </Button>
                    </Row>
                )}
            </Panel>
            {!hasStarted && (
                <Stack>
                    <Panel title="Where to">
                        <Input
                            label="Collection"
                            helperText="It is created if there is none."
                            value={collection}
                            onChange={(name) => setJob(job, { ...job, collection: name })}
                        />
                        <StoringOptions columns={preview?.columns.map(({ name }) => name) ?? []} {...settings} />
                        <WriteButton
                            variant="contained"
                            size="medium"
                            disabled={
                                !collection || !state || state === "reading" || state === "unclear" || step.isPending
                            }
                            onClick={start}
                        >
                            Import
                        </WriteButton>
                    </Panel>
                    <Panel
                        title="File format"
                        actions={<Button onClick={() => change(withoutFormat(options))}>Reset the format</Button>}
                    >
                        <ReadingOptions {...settings} />
                    </Panel>
                </Stack>
            )}
        </Box>
    );
}
