import { Box, styled } from "@mui/material";

/** Things side by side, on further lines where there is no room. */
export const Row = styled(Box)({ display: "flex", flexWrap: "wrap", alignItems: "center", gap: 8, minWidth: 0 });

/** As many columns of at least `least` pixels as there is room for. */
export const Tiles = styled("div", { shouldForwardProp: (name) => name !== "least" })<{ least: number }>(
    ({ least }) => ({
        display: "grid",
        gap: 16,
        gridTemplateColumns: `repeat(auto-fill, minmax(min(${least}px, 100%), 1fr))`,
    }),
);

/** A remark in small print. */
export const Hint = styled("span")(({ theme }) => ({
    ...theme.typography.body2,
    color: theme.vars?.palette.text.secondary,
}));

/** Two parts: the second narrow and beside the first, or below it on a narrow screen. */
export const WithAside = styled("div")(({ theme }) => ({
    display: "grid",
    gap: 12,
    gridTemplateColumns: "minmax(0, 1fr)",
    [theme.breakpoints.up("md")]: { "&:has(> * + *)": { gridTemplateColumns: "minmax(0, 1fr) 280px" } },
}));
