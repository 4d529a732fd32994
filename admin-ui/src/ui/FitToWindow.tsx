import { type ReactNode, useLayoutEffect, useRef } from "react";
import { theme } from "./theme";

/** Leaves room for a caption and the panel's padding. */
const BOTTOM_PX = 64;

/** Gives a chart or a drawing the rest of the window's height. If that is too little, it is scrolled into view. */
export function FitToWindow({ minHeight, children }: { minHeight: number; children: ReactNode }) {
    const box = useRef<HTMLDivElement>(null);
    useLayoutEffect(() => {
        const element = box.current;
        if (!element) return;
        const fit = () => {
            const top = Math.ceil(element.getBoundingClientRect().top + scrollY);
            element.style.height = `clamp(${minHeight}px, 100vh - ${top + BOTTOM_PX}px, 110vw)`;
        };
        fit();
        // On a phone, scrolling would hide the controls that the user is working with.
        if (innerWidth >= theme.breakpoints.values.md) element.scrollIntoView({ block: "nearest" });
        addEventListener("resize", fit);
        return () => removeEventListener("resize", fit);
    }, [minHeight]);
    return (
        <div
            ref={box}
            style={{ height: minHeight, display: "grid", gridTemplate: "100% / 100%", scrollMarginBottom: BOTTOM_PX }}
        >
            {children}
        </div>
    );
}
