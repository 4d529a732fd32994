import { Box, Checkbox, FormControlLabel, Typography } from "@mui/material";
import { Hint } from "@/ui/layout";
import { abbreviate, count } from "@/values/format";
import { stringify, toTyped } from "@/values/json";
import type { Refinement } from "./request";

export interface FacetCount {
    value: unknown;
    count: number;
}

interface Props {
    path: string;
    counts: readonly FacetCount[];
    isChosen: (refinement: Refinement) => boolean;
    onToggle: (refinement: Refinement) => void;
}

/** The most frequent values of a field among the matches. Checking one keeps only the matches that have it. */
export function Facet({ path, counts, isChosen, onToggle }: Props) {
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
        </Box>
    );
}
