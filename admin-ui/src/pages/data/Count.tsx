import { useQuery } from "@tanstack/react-query";
import { call } from "@/api/call";
import type { Place } from "@/api/catalogue";
import { Since } from "@/ui/Asked";
import { count } from "@/values/words";

/** How many documents a collection has. Shards keep that figure, and any replica tells it, also without a leader. */
export function Count({ place: path }: { place: Place }) {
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
