import { Box, styled } from "@mui/material";

/** A horizontal flex container that wraps. */
export const Row = styled(Box)({ display: "flex", flexWrap: "wrap", alignItems: "center", gap: 8, minWidth: 0 });

/** A responsive grid whose columns are at least `minimum` pixels wide. */
export const Tiles = styled("div", { shouldForwardProp: (name) => name !== "minimum" })<{ minimum: number }>(
    ({ minimum }) => ({
        display: "grid",
        gap: 16,
        gridTemplateColumns: `repeat(auto-fill, minmax(min(${minimum}px, 100%), 1fr))`,
    }),
);

/** Secondary text. */
export const Hint = styled("span")(({ theme }) => ({
    ...theme.typography.body2,
    color: theme.vars?.palette.text.secondary,
}));

/** Main content with a sidebar, which moves below it on a narrow screen. */
export const WithAside = styled("div")(({ theme }) => ({
    display: "grid",
    gap: 12,
    gridTemplateColumns: "minmax(0, 1fr)",
    [theme.breakpoints.up("md")]: { "&:has(> * + *)": { gridTemplateColumns: "minmax(0, 1fr) 280px" } },
}));
