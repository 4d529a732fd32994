/** The edges of a result, and the neighbors that the user adds to them. */

import { Button } from "@mui/material";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { RemoteData } from "@/ui/RemoteData";
import { Check } from "@/ui/controls";
import { Hint, Row } from "@/ui/layout";
import { count, counted } from "@/values/format";
import type { Result } from "@/workspace/runs";
import { Explorer, VERTICES_MAX } from "./Explorer";
import { network, type Network } from "./network";
import { type Edge, edgesOf, within } from "./shapes";

const VERTICES_STEP = 300;

function Graph({ result, edges }: { result: Result; edges: Edge[] }) {
    const { namespace } = result.submitted;
    const [limit, setLimit] = useState(VERTICES_STEP);
    const [asTable, setAsTable] = useState(false);
    const [added, setAdded] = useState<{ id: string; edges: Edge[]; before: Network }[]>([]);
    const part = useMemo(() => within(edges, limit), [edges, limit]);
    const query = useQuery({
        queryKey: ["network", result.id, result.rows.length, limit, added.at(-1)?.id],
        queryFn: ({ signal }) => {
            const expanded = added.flatMap((one) => one.edges);
            return network(namespace, { returned: part, expanded }, added.at(-1)?.before, signal);
        },
        staleTime: "static",
        placeholderData: keepPreviousData,
    });
    const isPart = part.length < edges.length;
    return (
        <RemoteData query={query}>
            {(drawn) => (
                <>
                    <Explorer
                        {...drawn}
                        namespace={namespace}
                        asTable={asTable}
                        steps={added.length}
                        isBehind={query.isPlaceholderData}
                        onAdd={(more) => {
                            const step = { id: crypto.randomUUID(), edges: more, before: drawn };
                            setAdded((all) => [...all, step]);
                        }}
                    />
                    <Row>
                        <Check label="As a table" value={asTable} onChange={setAsTable} />
                        <Hint>
                            {counted(drawn.vertices.length, "vertex", "vertices")},{" "}
                            {counted(drawn.links.length, "link")}
                            {isPart && `; ${count(edges.length - part.length)} more in the result`}
                        </Hint>
                        {isPart && limit < VERTICES_MAX && (
                            <Button onClick={() => setLimit(limit + VERTICES_STEP)}>Draw more</Button>
                        )}
                        {added.length > 0 && (
                            <Button onClick={() => setAdded(added.slice(0, -1))}>Undo expansion</Button>
                        )}
                    </Row>
                </>
            )}
        </RemoteData>
    );
}

export default function GraphView({ result }: { result: Result }) {
    const edges = useMemo(() => edgesOf(result.rows), [result.rows]);
    if (edges.length === 0)
        return (
            <Hint>
                A graph needs edges (with <code>_from</code> and <code>_to</code>), or the paths of a traversal.
            </Hint>
        );
    return <Graph result={result} edges={edges} />;
}
