import { Box, Checkbox, FormControlLabel, Typography } from "@mui/material";
import { Hint } from "@/ui/layout";
import { abbreviate, count, counted } from "@/values/format";
import { stringify, toTyped } from "@/values/json";
import type { Refinement } from "./request";

export interface FacetCount {
    value: unknown;
    count: number;
}

interface Props {
    path: string;
    counts: readonly FacetCount[];
    /** How many rarer values there are. */
    omitted: number;
    isChosen: (refinement: Refinement) => boolean;
    onToggle: (refinement: Refinement) => void;
}

/** The most frequent values of a field among the matches. Checking one keeps only the matches that have it. */
export function Facet({ path, counts, omitted, isChosen, onToggle }: Props) {
    return (
        <Box role="group" aria-label={path}>
            <Typography variant="h3">{path}</Typography>
            {counts.length === 0 && <Hint>No values.</Hint>}
            {counts.map(({ value, count: documents }) => (
                <FormControlLabel
                    key={stringify(value)}
                    sx={{ display: "flex", m: 0, overflowWrap: "anywhere" }}
                    label={
                        <>
                            {abbreviate(toTyped(value), 60)} <Hint>{count(documents)}</Hint>
                        </>
                    }
                    control={
                        <Checkbox
                            size="small"
                            sx={{ p: 0.5 }}
                            checked={isChosen([path, value])}
                            onChange={() => onToggle([path, value])}
                        />
                    }
                />
            ))}
            {omitted > 0 && <Hint>and {counted(omitted, "more value", "more values")}</Hint>}
        </Box>
    );
}
