/** An SVG viewport with pan and zoom, by mouse or by buttons. */

import {
    mdiArrowDown,
    mdiArrowLeft,
    mdiArrowRight,
    mdiArrowUp,
    mdiFitToScreenOutline,
    mdiMinus,
    mdiPlus,
} from "@mdi/js";
import { select } from "d3-selection";
import { type D3ZoomEvent, zoom, zoomIdentity, zoomTransform, type ZoomTransform } from "d3-zoom";
import { type ReactNode, type SVGProps, useEffect, useRef, useState } from "react";
import { IconAction } from "@/ui/controls";
import { FitToWindow } from "@/ui/FitToWindow";
import { Row, WithAside } from "@/ui/layout";
import { THEME_COLORS } from "@/ui/theme";

export interface Extent {
    left: number;
    top: number;
    right: number;
    bottom: number;
}

interface Props {
    label: string;
    /** The initially visible area. */
    extent: Extent;
    scaleMax: number;
    controls: ReactNode;
    aside?: ReactNode;
    /** A point that is brought into view whenever it changes. */
    follow?: { x: number; y: number };
    /** Props for a drawing that handles keys and double clicks itself. */
    widget?: SVGProps<SVGSVGElement>;
    /** Drawn in the coordinates of the extent. */
    children: ReactNode;
}

const MARGIN = 28;
const STEP = 100;
const MOVES = [
    ["left", mdiArrowLeft, 1, 0],
    ["right", mdiArrowRight, -1, 0],
    ["up", mdiArrowUp, 0, 1],
    ["down", mdiArrowDown, 0, -1],
] as const;

export function Viewport({
    label,
    extent: { left, top, right, bottom },
    scaleMax,
    controls,
    aside,
    follow,
    widget,
    children,
}: Props) {
    const svg = useRef<SVGSVGElement>(null);
    const [view, setView] = useState<ZoomTransform>(zoomIdentity);
    const [fits, setFitCount] = useState(0);
    const [behavior] = useState(() =>
        zoom<SVGSVGElement, unknown>()
            .duration(0)
            .clickDistance(4)
            .filter(
                ({ type, button, ctrlKey }: MouseEvent) =>
                    !(widget && type === "dblclick") && !button && (!ctrlKey || type === "wheel"),
            )
            .on("zoom", (event: D3ZoomEvent<SVGSVGElement, unknown>) => setView(event.transform)),
    );

    useEffect(() => {
        const element = svg.current;
        if (!element) return;
        const observer = new ResizeObserver(() => {
            const { width, height } = element.getBoundingClientRect();
            if (width <= 2 * MARGIN) return;
            const scale = Math.min(
                (width - 2 * MARGIN) / (right - left),
                (height - 2 * MARGIN) / (bottom - top),
                scaleMax,
            );
            const fitted = zoomIdentity
                .translate(width / 2, height / 2)
                .scale(scale)
                .translate(-(left + right) / 2, -(top + bottom) / 2);
            behavior.transform(select(element).call(behavior), fitted);
        });
        observer.observe(element);
        return () => observer.disconnect();
    }, [behavior, left, top, right, bottom, scaleMax, fits]);

    useEffect(() => {
        if (!follow || !svg.current) return;
        const { width, height } = svg.current.getBoundingClientRect();
        const [x, y] = zoomTransform(svg.current).apply([follow.x, follow.y]);
        if (x < 0 || x > width || y < 0 || y > height) behavior.translateTo(select(svg.current), follow.x, follow.y);
    }, [behavior, follow]);

    const scaleBy = (factor: number) => {
        if (svg.current) behavior.scaleBy(select(svg.current), factor);
    };
    const moveBy = (x: number, y: number) => {
        if (svg.current) behavior.translateBy(select(svg.current), (x * STEP) / view.k, (y * STEP) / view.k);
    };
    return (
        <>
            <Row>
                {controls}
                <Row sx={{ ml: "auto", gap: 0 }}>
                    {MOVES.map(([where, icon, x, y]) => (
                        <IconAction key={where} icon={icon} label={`Look ${where}`} onClick={() => moveBy(x, y)} />
                    ))}
                    <IconAction icon={mdiPlus} label="Zoom in" onClick={() => scaleBy(1.5)} />
                    <IconAction icon={mdiMinus} label="Zoom out" onClick={() => scaleBy(1 / 1.5)} />
                    <IconAction icon={mdiFitToScreenOutline} label="Show all" onClick={() => setFitCount(fits + 1)} />
                </Row>
            </Row>
            <WithAside sx={{ "& svg:focus:not(:focus-visible)": { outline: "none" } }}>
                <FitToWindow minHeight={360}>
                    <svg
                        ref={svg}
                        role="img"
                        aria-label={label}
                        {...widget}
                        style={{
                            width: "100%",
                            height: "100%",
                            background: THEME_COLORS.ground,
                            borderRadius: 6,
                            cursor: "grab",
                        }}
                    >
                        <g transform={view.toString()}>{children}</g>
                    </svg>
                </FitToWindow>
                {aside}
            </WithAside>
        </>
    );
}
