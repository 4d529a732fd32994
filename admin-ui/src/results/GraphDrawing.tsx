/** Vertices and links in a viewport. To the keyboard and a screen reader it is a list of vertices. */

import { type KeyboardEvent, type ReactNode, useId } from "react";
import { THEME_COLORS } from "@/ui/theme";
import { abbreviate, counted } from "@/values/format";
import type { Link, Network, Vertex } from "./network";
import { Viewport } from "./Viewport";

interface Props extends Network {
    caption: (vertex: Vertex) => string;
    color: (vertex: Vertex) => string;
    /** Empty for a link without a label. */
    linkLabel: (link: Link) => string;
    selected?: Vertex;
    onSelect: (vertex?: Vertex) => void;
    onExpand: (vertex: Vertex) => void;
    controls: ReactNode;
    aside: ReactNode;
}

const ARROWS: Record<string, [number, number] | undefined> = {
    ArrowLeft: [-1, 0],
    ArrowRight: [1, 0],
    ArrowUp: [0, -1],
    ArrowDown: [0, 1],
};
const BEND = 22;
const LABEL_DISTANCE = 70;
const HALO = { stroke: THEME_COLORS.ground, strokeWidth: 4, paintOrder: "stroke", textAnchor: "middle" } as const;

/** The nearest vertex in a direction; sideways distance counts more. */
function toward(vertices: Vertex[], from: Vertex, [right, down]: [number, number]): Vertex {
    let [best, minimum] = [from, Infinity];
    for (const vertex of vertices) {
        const [dx, dy] = [vertex.x - from.x, vertex.y - from.y];
        const [ahead, aside] = [dx * right + dy * down, Math.abs(dx * down + dy * right)];
        if (ahead > 0 && ahead + 2 * aside < minimum) [best, minimum] = [vertex, ahead + 2 * aside];
    }
    return best;
}

/** The path of a link and the place of its label. The `rank`th link between two vertices bends around the others. */
function linkPath({ source, target }: Link, rank: number, selected?: Vertex) {
    if (source === target) {
        const size = 40 + BEND * rank;
        const d = `M${source.x} ${source.y}c${-size} ${-size} ${size} ${-size} 0 0`;
        return { d, place: `translate(${source.x} ${source.y - 0.75 * size})` };
    }
    const [dx, dy] = [target.x - source.x, target.y - source.y];
    const side = (rank % 2 === 0 ? 1 : -1) * (source.id < target.id ? 1 : -1);
    const length = Math.hypot(dx, dy) || 1;
    const bend = (side * Math.ceil(rank / 2) * BEND) / length;
    // A long link of the selected vertex is labeled near it, not amid other vertices.
    const near = Math.min(0.5, LABEL_DISTANCE / length);
    const share = source === selected ? near : target === selected ? 1 - near : 0.5;
    const at = (along: number, bent: number) =>
        `${source.x + dx * along - dy * bend * bent} ${source.y + dy * along + dx * bend * bent}`;
    const degrees = (Math.atan(dy / (dx || 1e-9)) * 180) / Math.PI;
    return {
        d: `M${source.x} ${source.y}Q${at(0.5, 2)} ${target.x} ${target.y}`,
        place: `translate(${at(share, 4 * share * (1 - share))}) rotate(${degrees})`,
    };
}

/** The lines go below the `children`, and their labels above. */
function Links({
    links,
    linkLabel,
    selected,
    children,
}: Pick<Props, "links" | "linkLabel" | "selected"> & { children: ReactNode }) {
    const ranks = new Map<string, number>();
    const drawn = links.map((link) => {
        const pair = JSON.stringify([link.from, link.to].sort());
        const rank = ranks.get(pair) ?? 0;
        ranks.set(pair, rank + 1);
        const isOwn = link.source === selected || link.target === selected;
        return {
            ...linkPath(link, rank, selected),
            isOwn,
            label: linkLabel(link),
            width: 0.7 + Math.log10(link.count) / 2,
        };
    });
    return (
        <>
            <marker
                id="arrow"
                markerUnits="userSpaceOnUse"
                markerWidth={8}
                markerHeight={6}
                refX={16}
                refY={3}
                orient="auto"
            >
                <path d="M0 0 8 3 0 6z" fill={THEME_COLORS.faint} />
            </marker>
            <g aria-hidden fill="none" markerEnd="url(#arrow)">
                {drawn.map(({ d, isOwn, width }, at) => (
                    <path
                        key={at}
                        d={d}
                        stroke={isOwn ? THEME_COLORS.accent : THEME_COLORS.faint}
                        strokeOpacity={selected && !isOwn ? 0.25 : 0.7}
                        strokeWidth={width}
                    />
                ))}
            </g>
            {children}
            <g
                aria-hidden
                pointerEvents="none"
                className="link-labels"
                fontSize={11}
                fill={THEME_COLORS.faint}
                {...HALO}
                strokeWidth={6}
                strokeLinejoin="round"
            >
                {drawn.map(
                    ({ label, place }, at) =>
                        label && (
                            <text key={at} transform={place} y={4}>
                                {abbreviate(label, 24)}
                            </text>
                        ),
                )}
            </g>
        </>
    );
}

export function GraphDrawing(props: Props) {
    const { vertices, links, caption, color, linkLabel, selected, onSelect, onExpand, controls, aside } = props;
    const id = useId();
    const [xs, ys] = [vertices.map(({ x }) => x), vertices.map(({ y }) => y)];
    // Captions are wider than their vertices.
    const extent = {
        left: Math.min(...xs) - 10,
        right: Math.max(...xs) + 10,
        top: Math.min(...ys),
        bottom: Math.max(...ys) + 10,
    };
    const near = new Set(
        links.flatMap(({ source, target }) => (source === selected || target === selected ? [source, target] : [])),
    );
    const isFar = (vertex: Vertex) => selected !== undefined && !near.has(vertex);
    const at = selected ? vertices.indexOf(selected) : -1;

    function onKeyDown(event: KeyboardEvent) {
        const { key } = event;
        const arrow = ARROWS[key];
        if (event.altKey || event.ctrlKey || event.metaKey) return;
        if (arrow) onSelect(selected ? toward(vertices, selected, arrow) : vertices[0]);
        else if (key === "PageDown") onSelect(vertices[(at + 1) % vertices.length]);
        else if (key === "PageUp") onSelect(vertices.at(Math.max(at, 0) - 1));
        else if (key === "Home") onSelect(vertices[0]);
        else if (key === "Escape") onSelect(undefined);
        else if (key === "Enter" && selected) onExpand(selected);
        else return;
        event.preventDefault();
    }

    return (
        <Viewport
            label={`Graph of ${counted(vertices.length, "vertex", "vertices")}`}
            extent={extent}
            scaleMax={1.3}
            controls={controls}
            aside={aside}
            follow={selected}
            widget={{ role: "listbox", tabIndex: 0, "aria-activedescendant": selected && `${id}${at}`, onKeyDown }}
        >
            <Links links={links} linkLabel={linkLabel} selected={selected}>
                {vertices.map((vertex, place) => (
                    <g
                        key={vertex.id}
                        id={`${id}${place}`}
                        role="option"
                        aria-label={`${caption(vertex)}, ${vertex.collection}`}
                        aria-selected={vertex === selected}
                        transform={`translate(${vertex.x} ${vertex.y})`}
                        cursor="pointer"
                        style={{ userSelect: "none" }}
                        onClick={() => onSelect(vertex)}
                        onDoubleClick={() => onExpand(vertex)}
                    >
                        <title>{caption(vertex)}</title>
                        <circle
                            r={13}
                            fill="transparent"
                            stroke={vertex === selected ? THEME_COLORS.text : "none"}
                            strokeWidth={2}
                        />
                        <circle
                            r={7}
                            opacity={isFar(vertex) ? 0.4 : 1}
                            stroke={color(vertex)}
                            fill={vertex.labels ? color(vertex) : THEME_COLORS.ground}
                        />
                        <text
                            y={vertex === selected ? 27 : 21}
                            fontSize={12}
                            fontWeight={vertex === selected ? 700 : 400}
                            fill={isFar(vertex) ? THEME_COLORS.faint : THEME_COLORS.text}
                            {...HALO}
                        >
                            {abbreviate(caption(vertex), 20)}
                        </text>
                    </g>
                ))}
            </Links>
        </Viewport>
    );
}
