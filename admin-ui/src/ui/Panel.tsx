import { Paper, Stack, Typography } from "@mui/material";
import type { ReactNode } from "react";
import { Row } from "./layout";
import { theme } from "./theme";

interface Props {
    title: string;
    /** Shown in the place of the title, which screen readers still get. */
    head?: ReactNode;
    actions?: ReactNode;
    children: ReactNode;
}

/** A part of a page. F6 goes from one to the next. */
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

const SEEN_PX = 200;

/** Scrolls to a panel and focuses it, unless the user is typing or a wide screen shows its start. */
export function reveal(title: string): void {
    requestAnimationFrame(() => {
        const panel = [...document.querySelectorAll("section")].find(({ ariaLabel }) => ariaLabel === title);
        if (!panel || document.activeElement?.matches("input, textarea")) return;
        const { top } = panel.getBoundingClientRect();
        const isPhone = innerWidth < theme.breakpoints.values.sm;
        if (!isPhone && top >= 0 && top < innerHeight - SEEN_PX) return;
        panel.scrollIntoView();
        panel.focus({ preventScroll: true });
    });
}
