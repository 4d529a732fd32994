import { Button, Link } from "@mui/material";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo, useState } from "react";
import { RemoteData } from "@/ui/RemoteData";
import { Check, Choice } from "@/ui/controls";
import { DataTable } from "@/ui/DataTable";
import { Hint, Row } from "@/ui/layout";
import { go, href } from "@/ui/route";
import { INK, seriesColour } from "@/ui/theme";
import { member } from "@/values/json";
import { abbreviate, count, counted } from "@/values/format";
import type { Result } from "@/workspace/runs";
import { network, type Network, type Vertex } from "./network";
import { attributes, captionOf, type Edge, edgesOf, within } from "./shapes";
import { Viewport } from "./Viewport";

const VERTICES_STEP = 300;
const VERTICES_MAX = 1500;

interface DrawingProps extends Network {
    caption: (vertex: Vertex) => string;
    onOpen: (vertex: Vertex) => void;
    controls: ReactNode;
}

function Drawing({ vertices, links, caption, onOpen, controls }: DrawingProps) {
    const collections = [...new Set(vertices.map(({ collection }) => collection))];
    const [xs, ys] = [vertices.map(({ x }) => x), vertices.map(({ y }) => y)];
    const extent = { left: Math.min(...xs), right: Math.max(...xs), top: Math.min(...ys), bottom: Math.max(...ys) };
    return (
        <Viewport
            label={`Graph of ${counted(vertices.length, "vertex", "vertices")}`}
            extent={extent}
            scaleMax={1.3}
            controls={controls}
        >
            <marker
                id="arrow"
                markerUnits="userSpaceOnUse"
                markerWidth={8}
                markerHeight={6}
                refX={15}
                refY={3}
                orient="auto"
            >
                <path d="M0 0 8 3 0 6z" fill={INK.faint} />
            </marker>
            <g stroke={INK.faint} strokeOpacity={0.7} fill="none" markerEnd="url(#arrow)">
                {links.map(({ source, target, count: edges }, at) => (
                    <path
                        key={at}
                        strokeWidth={0.6 + Math.log10(edges)}
                        d={`M${source.x} ${source.y}${source === target ? "c-36 -40 36 -40 0 0" : `L${target.x} ${target.y}`}`}
                    />
                ))}
            </g>
            {vertices.map((vertex) => {
                const colour = seriesColour(collections.indexOf(vertex.collection));
                return (
                    <g
                        key={vertex.id}
                        transform={`translate(${vertex.x} ${vertex.y})`}
                        cursor="pointer"
                        onClick={() => onOpen(vertex)}
                    >
                        <title>{vertex.id}</title>
                        <circle r={6} stroke={colour} fill={vertex.labels ? colour : INK.ground} />
                        <text
                            y={19}
                            textAnchor="middle"
                            fontSize={12}
                            fill={INK.text}
                            stroke={INK.ground}
                            strokeWidth={4}
                            paintOrder="stroke"
                        >
                            {abbreviate(caption(vertex), 20)}
                        </text>
                    </g>
                );
            })}
        </Viewport>
    );
}

function Graph({ result, edges }: { result: Result; edges: Edge[] }) {
    const { namespace } = result.question;
    const [limit, setLimit] = useState(VERTICES_STEP);
    const [label, setLabel] = useState("");
    const [asTable, setAsTable] = useState(false);
    const part = useMemo(() => within(edges, limit), [edges, limit]);
    const query = useQuery({
        queryKey: ["network", result.id, result.rows.length, limit],
        queryFn: ({ signal }) => network(namespace, part, signal),
        staleTime: "static",
        placeholderData: keepPreviousData,
    });
    const caption = ({ labels }: Vertex) =>
        labels ? abbreviate(member(labels, label)) || captionOf(labels) : "(missing)";
    const route = ({ id, collection, labels }: Vertex) => [
        "data",
        namespace,
        collection,
        "documents",
        abbreviate(labels?._key ?? id.slice(collection.length + 1), Infinity),
    ];
    const end = (name: string, side: "source" | "target") => ({
        name,
        value: (link: Network["links"][number]) => caption(link[side]),
        cell: (link: Network["links"][number]) => (
            <>
                <Link href={href(...route(link[side]))}>{caption(link[side]) || "(no label)"}</Link>{" "}
                <Hint>{link[side].collection}</Hint>
            </>
        ),
    });
    const isPart = part.edges.length < edges.length;
    return (
        <RemoteData query={query}>
            {({ vertices, links }) => {
                const names = attributes(vertices.map(({ labels }) => labels ?? {})).map(({ name }) => name);
                return (
                    <>
                        {asTable ? (
                            <DataTable
                                label="Edges"
                                rows={links}
                                height={430}
                                columns={[
                                    end("From", "source"),
                                    end("To", "target"),
                                    { name: "Edges", value: (link) => link.count },
                                ]}
                            />
                        ) : (
                            <Drawing
                                vertices={vertices}
                                links={links}
                                caption={caption}
                                onOpen={(vertex) => go(...route(vertex))}
                                controls={
                                    <Choice
                                        label="Labels"
                                        value={label}
                                        options={[["", "(first text)"], ...names]}
                                        onChange={setLabel}
                                    />
                                }
                            />
                        )}
                        <Row>
                            <Check label="As a table" value={asTable} onChange={setAsTable} />
                            <Hint>
                                {counted(vertices.length, "vertex", "vertices")}, {counted(links.length, "link")}
                                {isPart && ` of ${count(edges.length)}`}
                            </Hint>
                            {isPart && limit < VERTICES_MAX && (
                                <Button onClick={() => setLimit(limit + VERTICES_STEP)}>Draw more</Button>
                            )}
                        </Row>
                    </>
                );
            }}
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
