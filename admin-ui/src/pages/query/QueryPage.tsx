import { Box, Stack } from "@mui/material";
import { useEffect } from "react";
import { Results } from "@/results/Results";
import { href, useRoute } from "@/ui/route";
import { setHomeNamespace, useHomeNamespace } from "@/workspace/namespace";
import { useRun } from "@/workspace/runs";
import { openTab, useTabs } from "@/workspace/tabs";
import { Composer } from "./Composer";
import { DetachedQueries } from "./DetachedQueries";
import { Library } from "./Library";
import { Starters } from "./Starters";

export default function QueryPage() {
    const { tabs, active } = useTabs();
    const namespace = useHomeNamespace();
    const run = useRun(active?.id ?? "");
    // `#/query/NAMESPACE` is a link to a new tab there.
    const [, linked] = useRoute();
    useEffect(() => {
        if (!linked) return;
        location.replace(href("query"));
        setHomeNamespace(linked);
        openTab({ namespace: linked });
    }, [linked]);
    useEffect(() => {
        if (!active && !linked && namespace) openTab({ namespace });
    }, [active, linked, namespace]);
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
                    <Starters namespace={active.namespace} />
                )}
                <DetachedQueries namespace={active.namespace} />
            </Stack>
            <Library namespace={active.namespace} />
        </Box>
    );
}
