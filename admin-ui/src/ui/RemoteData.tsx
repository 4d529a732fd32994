import { Alert, LinearProgress } from "@mui/material";
import type { UseQueryResult } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import { useOutage, useSilence } from "@/api/cluster";
import { duration } from "@/values/format";
import { ErrorAlert } from "./ErrorAlert";
import { Outdated } from "./Health";

/** A live relative time. */
export function Since({ at }: { at: number }) {
    const [now, setNow] = useState(Date.now);
    useEffect(() => {
        const timer = setInterval(() => setNow(Date.now()), 1000);
        return () => clearInterval(timer);
    }, []);
    return <span aria-live="off">{duration(Math.max(0, Math.round((now - at) / 1000)))}</span>;
}

interface Props<T> {
    query: UseQueryResult<T>;
    /** Whether the node answers it also without a quorum. */
    live?: boolean;
    children: (data: T) => ReactNode;
}

/** Renders a request's loading, error or data state. During an outage the last response stays, with its age. */
export function RemoteData<T>({ query, live, children }: Props<T>) {
    const [silence, outage] = [useSilence(), useOutage()];
    if (query.data === undefined)
        return query.error ? <ErrorAlert error={query.error} /> : <LinearProgress aria-label="Loading" />;
    const isOutdated = Boolean(query.error ?? (live ? silence : outage));
    return (
        <Outdated.Provider value={isOutdated}>
            {isOutdated && (
                <Alert severity="warning" role="note" sx={{ py: 0 }}>
                    Out of date. As of <Since at={query.dataUpdatedAt} /> ago. {query.error?.message}
                </Alert>
            )}
            {children(query.data)}
        </Outdated.Provider>
    );
}

/** Names the nodes that are missing from a response. */
export function MissingNodes({ nodes }: { nodes: readonly string[] }) {
    return (
        nodes.length > 0 && (
            <Alert severity="warning" role="note" sx={{ py: 0 }}>
                No answer from {nodes.join(", ")}.
            </Alert>
        )
    );
}
