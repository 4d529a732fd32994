/** A graph, drawn or as a table, in which a vertex can be selected and expanded. */

import { Button, Link as TextLink, Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useRef, useState } from "react";
import { collectionsQuery } from "@/api/catalog";
import { Choice } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row, WithAside } from "@/ui/layout";
import { THEME_COLORS, seriesColor } from "@/ui/theme";
import { abbreviate, count, counted } from "@/values/format";
import { member } from "@/values/json";
import { GraphDrawing } from "./GraphDrawing";
import {
    expand,
    type Expansion,
    EXPANSION_EDGES_MAX,
    type Link,
    type Network,
    type Vertex,
    vertexCaption,
} from "./network";
import { attributes, type Edge } from "./shapes";
import { VertexDetails } from "./VertexDetails";

export const VERTICES_MAX = 1500;
const LABELED_LINKS_MAX = 40;
const DIRECTIONS = [
    ["ANY", "both"],
    ["OUTBOUND", "outbound"],
    ["INBOUND", "inbound"],
] as const;
const ASIDE = {
    p: 1.5,
    border: `1px solid ${THEME_COLORS.line}`,
    borderRadius: 1,
    overflow: "auto",
    contain: { md: "size" },
};

/** The last expansion of a vertex; with neither outcome it is still running. */
interface Attempt {
    id: string;
    expansion?: Expansion;
    /** The number of expansions, including this one. */
    step?: number;
    error?: Error;
}

function report({ added, left, isCut }: Expansion): string {
    return [
        added > 0 ? `Added ${counted(added, "neighbor")}.` : "No new neighbors.",
        left > 0 && `${isCut ? "At least " : ""}${counted(left, "more is", "more are")} left out.`,
        isCut && `Only its first ${count(EXPANSION_EDGES_MAX)} edges were read.`,
    ]
        .filter(Boolean)
        .join(" ");
}

/** A link's collection or, if `choice` is a dot and a name, that attribute. Parallel edges show their number. */
function labelOf({ collection, count: edges, sample }: Link, choice: string): string {
    if (edges > 1) return `${collection} × ${count(edges)}`.trim();
    return choice.startsWith(".") ? abbreviate(member(sample, choice.slice(1))) : collection;
}

function Legend({ vertices, links, color }: Network & { color: (vertex: Vertex) => string }) {
    const tally = (things: { collection: string }[]) => [...Map.groupBy(things, ({ collection }) => collection)];
    const line = { flexWrap: "nowrap", overflowWrap: "anywhere" };
    return (
        <>
            <Typography variant="h3">Vertices</Typography>
            {[...Map.groupBy(vertices, ({ collection }) => collection)].map(([collection, [first, ...rest]]) => (
                <Row key={collection} sx={line}>
                    <svg aria-hidden width={12} height={12} style={{ flex: "none" }}>
                        <circle cx={6} cy={6} r={6} fill={first && color(first)} />
                    </svg>
                    {collection || "(no collection)"} <Hint sx={{ ml: "auto" }}>{count(rest.length + 1)}</Hint>
                </Row>
            ))}
            <Typography variant="h3">Links</Typography>
            {tally(links).map(([collection, all]) => (
                <Row key={collection} sx={line}>
                    {collection || "(no collection)"} <Hint sx={{ ml: "auto" }}>{count(all.length)}</Hint>
                </Row>
            ))}
            <Hint sx={{ mt: "auto" }}>Click a vertex to see its attributes. Double-click it to add its neighbors.</Hint>
            <Hint>In the graph, the arrow keys, Page Up and Page Down select a vertex, and Enter expands it.</Hint>
        </>
    );
}

interface Props extends Network {
    namespace: string;
    asTable: boolean;
    /** Whether some requested edges are not drawn. */
    isBehind: boolean;
    /** How many expansions it shows. */
    steps: number;
    onAdd: (edges: Edge[]) => void;
}

export function Explorer({ namespace, vertices, links, asTable, isBehind, steps, onAdd }: Props) {
    const [label, setLabel] = useState("");
    const [edgeLabel, setEdgeLabel] = useState("");
    const [selectedId, select] = useState<string>();
    const [through, setThrough] = useState("");
    const [direction, setDirection] = useState<(typeof DIRECTIONS)[number][0]>("ANY");
    const [attempt, setAttempt] = useState<Attempt>();
    const aside = useRef<HTMLElement>(null);
    const catalog = useQuery(collectionsQuery(namespace));
    const edgeCollections = catalog.data?.filter(({ model }) => model === "graph").map(({ name }) => name) ?? [];
    const selected = vertices.find(({ id }) => id === selectedId);
    const collections = [...new Set(vertices.map(({ collection }) => collection))];
    const caption = (vertex: Vertex) => vertexCaption(vertex, label);
    const color = ({ collection }: Vertex) => seriesColor(collections.indexOf(collection));
    const isBusy = isBehind || (attempt !== undefined && !attempt.expansion && !attempt.error);

    // By default, links are labeled only while the labels stay legible.
    const own = new Set(links.filter(({ source, target }) => source === selected || target === selected));
    const linkLabel = (link: Link) => {
        const fits = links.length <= LABELED_LINKS_MAX || (own.has(link) && own.size <= LABELED_LINKS_MAX);
        return edgeLabel === "none" || (edgeLabel === "" && !fits) ? "" : labelOf(link, edgeLabel);
    };

    async function add({ id }: Vertex) {
        if (isBusy) return;
        setAttempt({ id });
        try {
            if (vertices.length >= VERTICES_MAX)
                throw new Error(`The graph is full at ${count(VERTICES_MAX)} vertices. Narrow the query.`);
            if (edgeCollections.length === 0) throw catalog.error ?? new Error(`${namespace} has no edge collection.`);
            const along = { collections: through ? [through] : edgeCollections, direction };
            const expansion = await expand(
                namespace,
                id,
                along,
                vertices.map((vertex) => vertex.id),
            );
            onAdd(expansion.edges);
            setAttempt({ id, expansion, step: steps + 1 });
        } catch (error) {
            setAttempt({ id, error: error as Error });
        }
    }

    // An expansion that was undone has nothing to report.
    const last = attempt?.id === selectedId && (attempt?.step ?? steps) === steps ? attempt : undefined;
    const details = (
        <Stack component="section" ref={aside} aria-label="Selected vertex" tabIndex={0} spacing={1.5} sx={ASIDE}>
            {selected ? (
                <VertexDetails
                    vertex={selected}
                    caption={caption(selected)}
                    onClose={() => {
                        select(undefined);
                        aside.current?.focus();
                    }}
                >
                    <Row sx={{ flexWrap: "nowrap" }}>
                        <Choice
                            label="Along"
                            sx={{ flex: 1 }}
                            value={through}
                            options={[["", "all edges"], ...edgeCollections]}
                            onChange={setThrough}
                        />
                        <Choice
                            label="Direction"
                            sx={{ flex: 1 }}
                            value={direction}
                            options={DIRECTIONS}
                            onChange={setDirection}
                        />
                    </Row>
                    {/* Not `disabled`, which would drop the keyboard's focus. */}
                    <Button variant="outlined" aria-disabled={isBusy} onClick={() => void add(selected)}>
                        {last?.expansion?.left ? "Expand more" : "Expand neighbors"}
                    </Button>
                    <Hint role="status" sx={{ "&:empty": { mt: -1.5 } }}>
                        {last && isBusy ? "Expanding…" : last?.expansion && report(last.expansion)}
                    </Hint>
                    <ErrorAlert error={last?.error} />
                </VertexDetails>
            ) : (
                <Legend vertices={vertices} links={links} color={color} />
            )}
        </Stack>
    );

    if (asTable) {
        const end = (name: string, side: "source" | "target"): Column<Link> => ({
            name,
            value: (link) => caption(link[side]),
            cell: (link) => (
                <>
                    <TextLink
                        component="button"
                        sx={{ minWidth: 24, minHeight: 24, textAlign: "left" }}
                        onClick={() => select(link[side].id)}
                    >
                        {caption(link[side]) || "(no label)"}
                    </TextLink>{" "}
                    <Hint>{link[side].collection}</Hint>
                </>
            ),
        });
        const columns: Column<Link>[] = [
            end("From", "source"),
            end("To", "target"),
            { name: "Collection", value: (link) => link.collection },
            { name: "Edges", value: (link) => link.count },
        ];
        return (
            <WithAside sx={{ minHeight: 280 }}>
                <Stack spacing={1}>
                    <DataTable label="Edges" rows={links} height="max(240px, 100vh - 490px)" columns={columns} />
                </Stack>
                {details}
            </WithAside>
        );
    }
    const names = (rows: unknown[]) => attributes(rows).map(({ name }) => name);
    const edgeNames = names(links.map(({ sample }) => sample)).filter((name) => !/^_(from|to|id|rev)$/.test(name));
    const controls = (
        <>
            <Choice
                label="Labels"
                value={label}
                options={[["", "(first text)"], ...names(vertices.map(({ labels }) => labels ?? {}))]}
                onChange={setLabel}
            />
            <Choice
                label="Edge labels"
                value={edgeLabel}
                options={[
                    ["", "(automatic)"],
                    ["all", "(collection)"],
                    ["none", "(none)"],
                    ...edgeNames.map((name) => [`.${name}`, name] as const),
                ]}
                onChange={setEdgeLabel}
            />
        </>
    );
    return (
        <GraphDrawing
            vertices={vertices}
            links={links}
            caption={caption}
            color={color}
            linkLabel={linkLabel}
            selected={selected}
            onSelect={(vertex) => select(vertex?.id)}
            onExpand={(vertex) => void add(vertex)}
            controls={controls}
            aside={details}
        />
    );
}
