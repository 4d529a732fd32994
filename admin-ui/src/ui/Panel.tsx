import { Paper, Stack, Typography } from "@mui/material";
import type { ReactNode } from "react";
import { Row } from "./layout";
import { theme } from "./theme";

interface Props {
    title: string;
    /** Replaces the visible title, which screen readers still announce. */
    head?: ReactNode;
    actions?: ReactNode;
    children: ReactNode;
}

/** A section of a page. F6 moves the focus between panels. */
export function Panel({ title, head, actions, children }: Props) {
    return (
        <Paper
            component="section"
            variant="outlined"
            aria-label={title}
            data-pane
            tabIndex={-1}
            sx={{ p: 2, pt: head ? 0.5 : 2, minWidth: 0 }}
        >
            <Stack spacing={1.5}>
                <Row sx={{ justifyContent: "space-between" }}>
                    <Typography variant="h2" sx={{ flex: "1 1 120px" }} className={head ? "unseen" : undefined}>
                        {title}
                    </Typography>
                    {head}
                    {actions && <Row>{actions}</Row>}
                </Row>
                {children}
            </Stack>
        </Paper>
    );
}

const VISIBLE_MIN_PX = 200;

/** Scrolls to a panel and focuses it, unless the user is typing or a wide screen shows its start. */
export function reveal(title: string): void {
    requestAnimationFrame(() => {
        const panel = [...document.querySelectorAll("section")].find(({ ariaLabel }) => ariaLabel === title);
        if (!panel || document.activeElement?.matches("input, textarea")) return;
        const { top } = panel.getBoundingClientRect();
        const isPhone = innerWidth < theme.breakpoints.values.sm;
        if (!isPhone && top >= 0 && top < innerHeight - VISIBLE_MIN_PX) return;
        panel.scrollIntoView();
        panel.focus({ preventScroll: true });
    });
}
