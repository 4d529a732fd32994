import { useQuery } from "@tanstack/react-query";
import { call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { Since } from "@/ui/RemoteData";
import { count } from "@/values/format";

/** The document count of a collection. Any replica can serve it, even without a leader. */
export function Count({ place: path }: { place: CollectionPath }) {
    const { data, error, dataUpdatedAt } = useQuery({
        queryKey: ["count", path],
        queryFn: ({ signal }) =>
            call("get", "/namespaces/{namespace}/collections/{collection}/count", {
                path,
                query: { consistency: "eventual" },
                signal,
                deadlineMs: 4000,
            }),
        refetchInterval: 10_000,
    });
    if (!data) return <span title={error?.message}>{error ? "unknown" : "…"}</span>;
    return (
        <span title={error?.message}>
            {count(data.count)}
            {error && (
                <>
                    {" "}
                    (<Since at={dataUpdatedAt} /> ago)
                </>
            )}
        </span>
    );
}
