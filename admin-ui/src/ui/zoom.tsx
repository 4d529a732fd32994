/** Zooming along a chart's horizontal axis: by dragging, and by buttons for the keyboard. */

import { Box, Button } from "@mui/material";
import { type PointerEvent, type ReactNode, useState } from "react";
import { fitInto, partOf, type Range } from "@/values/ranges";
import { REPEATABLE } from "./actions";
import { Hint, Row } from "./layout";
import { THEME_COLORS } from "./theme";

export interface ChartZoom {
    bounds: Range;
    /** Undefined while all of `bounds` is shown. */
    range?: Range;
    onChange: (range?: Range) => void;
}

const DRAG_MIN_PX = 8;
const STEPS = [
    ["Zoom in", 0.25, 0.75],
    ["Zoom out", -0.5, 1.5],
    ["Pan left", -0.5, 0.5],
    ["Pan right", 0.5, 1.5],
] as const;

/** None of the buttons is ever disabled, which would drop the keyboard's focus. */
export function ZoomButtons({ zoom: { bounds, range = bounds, onChange } }: { zoom: ChartZoom }) {
    return (
        <Row {...REPEATABLE} role="group" aria-label="Zoom" sx={{ justifyContent: "end", gap: 0.5 }}>
            <Hint sx={{ mr: 1 }}>Drag across a chart to zoom</Hint>
            {STEPS.map(([label, start, end]) => (
                <Button key={label} onClick={() => onChange(fitInto(bounds, partOf(range, start, end)))}>
                    {label}
                </Button>
            ))}
            <Button onClick={() => onChange()}>Reset zoom</Button>
        </Row>
    );
}

interface DragProps {
    /** The plot's range, and its left and right margins in pixels. */
    shown: Range;
    left: number;
    right: number;
    onChange: ChartZoom["onChange"];
    children: ReactNode;
}

export function DragToZoom({ shown, left, right, onChange, children }: DragProps) {
    const [drag, setDrag] = useState<{ start: number; end: number }>();
    const width = ({ currentTarget }: PointerEvent) => currentTarget.clientWidth - left - right;
    const offset = (event: PointerEvent) =>
        Math.min(Math.max(event.clientX - event.currentTarget.getBoundingClientRect().left - left, 0), width(event));
    return (
        <Box
            sx={{
                position: "relative",
                userSelect: "none",
                touchAction: "pan-y pinch-zoom",
                "& svg": { cursor: "crosshair" },
            }}
            onPointerDown={(event) => {
                if (event.button !== 0) return;
                event.currentTarget.setPointerCapture(event.pointerId);
                setDrag({ start: offset(event), end: offset(event) });
            }}
            // A chart that gains focus pins its tooltip to its first point.
            onMouseDown={(event) => event.preventDefault()}
            onPointerMove={(event) => setDrag(drag && { ...drag, end: offset(event) })}
            onPointerUp={(event) => {
                if (drag && Math.abs(offset(event) - drag.start) >= DRAG_MIN_PX)
                    onChange(partOf(shown, drag.start / width(event), offset(event) / width(event)));
            }}
            onLostPointerCapture={() => setDrag(undefined)}
            onDoubleClick={() => onChange()}
        >
            {children}
            {drag && (
                <Box
                    sx={{ position: "absolute", insetBlock: 0, background: THEME_COLORS.accent, opacity: 0.15 }}
                    style={{ left: left + Math.min(drag.start, drag.end), width: Math.abs(drag.end - drag.start) }}
                />
            )}
        </Box>
    );
}
