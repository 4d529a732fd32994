import { Box, LinearProgress } from "@mui/material";
import { percent } from "@/values/format";

/** A progress bar with a percentage. It rounds down, so that 100 % means complete. */
export function Progress({ label, share }: { label: string; share: number }) {
    return (
        <Box sx={{ display: "flex", alignItems: "center", gap: 1, minWidth: 110 }}>
            <LinearProgress
                aria-label={label}
                variant="determinate"
                value={Math.floor(share * 100)}
                sx={{ flex: 1, height: 8, borderRadius: 1, bgcolor: "divider" }}
            />
            <Box sx={{ minWidth: 46, textAlign: "right", whiteSpace: "nowrap" }}>{percent(share)}</Box>
        </Box>
    );
}
