/** An uploaded file, from its preview to the end of its import. */

import { Alert, Box, Button, LinearProgress, Stack } from "@mui/material";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { cache } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { RemoteData } from "@/ui/RemoteData";
import { Input, WriteButton } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { go } from "@/ui/route";
import { withChoice, forget, startLoad, withOption, type Job, type Settings, useJob } from "./job";
import { Preview, Progress, Ambiguities } from "./reports";
import { ReadingOptions, StoringOptions } from "./settings";

const isBusy = (found?: Api["FileImport"]) => found?.state === "reading" || found?.state === "loading";

export function ImportJob({ job }: { job: Job }) {
    const { import_id, namespace, collection, options } = job;
    const path = { import_id };
    const queryKey = ["import", import_id];
    const query = useQuery({
        queryKey,
        queryFn: () => call("get", "/imports/{import_id}", { path }),
        // Polling also keeps the upload from expiring.
        refetchInterval: ({ state }) => (isBusy(state.data) ? 400 : 30_000),
    });
    const step = useMutation({
        mutationFn: (ask: () => Promise<Api["FileImport"]>) => ask(),
        onSuccess: (found) => cache.setQueryData(queryKey, found),
        scope: { id: import_id },
    });
    // The previous preview stays while the next one loads, which preserves the focus.
    const [preview, setPreview] = useState<Api["ImportPreview"]>();
    if (query.data?.preview && query.data.preview !== preview) setPreview(query.data.preview);

    const change = (changed: Settings) => {
        useJob.setState({ job: { ...job, options: changed } });
        if (!changed.edge_from !== !changed.edge_to) return; // the other end is still to be chosen
        step.mutate(() => call("post", "/imports/{import_id}/preview", { path, body: { options: changed } }));
    };
    const start = () => step.mutate(() => startLoad(job, query.data?.size ?? 0));
    const cancel = () => step.mutate(() => call("post", "/imports/{import_id}/cancel", { path }));
    const leave = () => {
        useJob.setState({ job: undefined });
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
                                    {job.staged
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
                            onChange={(name) => useJob.setState({ job: { ...job, collection: name } })}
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
                    <Panel title="File format" actions={<Button onClick={() => change({})}>Reset all</Button>}>
                        <ReadingOptions {...settings} />
                    </Panel>
                </Stack>
            )}
        </Box>
    );
}
