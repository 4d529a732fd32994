import { Box, Stack } from "@mui/material";
import { Results } from "@/results/Results";
import { useRun } from "@/workspace/runs";
import { useTabs } from "@/workspace/tabs";
import { useAddress } from "./address";
import { Composer } from "./Composer";
import { DetachedQueries } from "./DetachedQueries";
import { Library } from "./Library";
import { Starters } from "./Starters";

export default function QueryPage() {
    const { tabs, active } = useTabs();
    const run = useRun(active?.id ?? "");
    useAddress(active);
    if (!active) return null;
    return (
        <Box
            sx={{
                display: "grid",
                gap: 2,
                alignItems: "start",
                // Otherwise scroll anchoring holds the library in place, and pushes a growing result off the screen.
                overflowAnchor: "none",
                // A phone can scroll to the results before they are drawn.
                "& section[aria-label=Results]": { minHeight: { xs: "60vh", sm: 0 } },
                gridTemplateColumns: { xs: "minmax(0, 1fr)", md: "minmax(0, 1fr) 260px" },
            }}
        >
            <h1 className="unseen">Query</h1>
            <Stack>
                <Composer tabs={tabs} tab={active} />
                {(run.result ?? run.plan) ? (
                    <Results tab={active} run={run} />
                ) : (
                    <Starters namespace={active.namespace} language={active.language} />
                )}
                <DetachedQueries namespace={active.namespace} />
            </Stack>
            <Library namespace={active.namespace} />
        </Box>
    );
}
