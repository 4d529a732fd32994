import { useQuery } from "@tanstack/react-query";
import { call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { bytes } from "@/values/format";

/** The stored size of a collection, including its indexes. */
export function Size({ place: path }: { place: CollectionPath }) {
    const { data, error } = useQuery({
        queryKey: ["size", path],
        queryFn: ({ signal }) =>
            call("get", "/namespaces/{namespace}/collections/{collection}/size", { path, signal, deadlineMs: 4000 }),
        refetchInterval: ({ state }) => (state.data?.complete ? 60_000 : 10_000),
    });
    if (!data || error) return <span title={error?.message}>{error ? "unknown" : "…"}</span>;
    return (
        <span title="Data and indexes, counted once for all replicas">
            {!data.complete && "at least "}
            {bytes(data.stored_bytes)}
        </span>
    );
}
