import { useQuery } from "@tanstack/react-query";
import { call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { bytes } from "@/values/format";

/** The stored size of a collection, including its indexes. */
export function Size({ place: path }: { place: CollectionPath }) {
    const enabled = useRights().readAll(path.namespace);
    const { data, error } = useQuery({
        enabled,
        queryKey: ["size", path],
        queryFn: ({ signal }) =>
            call("get", "/namespaces/{namespace}/collections/{collection}/size", { path, signal, deadlineMs: 4000 }),
        refetchInterval: ({ state }) => (state.data?.complete ? 60_000 : 10_000),
    });
    if (!enabled) return <span title="A custom role does not show sizes">withheld</span>;
    if (!data || error) return <span title={error?.message}>{error ? "unknown" : "…"}</span>;
    return (
        <span title="Data and indexes, counted once for all replicas">
            {!data.complete && "at least "}
            {bytes(data.stored_bytes)}
        </span>
    );
}
