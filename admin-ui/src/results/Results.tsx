import { Alert, Button, Tab as TabButton, Tabs } from "@mui/material";
import { lazy, memo } from "react";
import { isSame, isSql } from "@/languages/draft";
import { Since } from "@/ui/RemoteData";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { DialogButton } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { toCatalogName, count, counted, duration } from "@/values/format";
import { BATCH, fetchUpTo, isFull, type Result, ROWS_MAX, type Run } from "@/workspace/runs";
import { changeTab, type Tab } from "@/workspace/tabs";
import { AttributeHints } from "./AttributeHints";
import { ExportDialog } from "./ExportDialog";
import { JsonView } from "./JsonView";
import { PlanView } from "./PlanView";
import { SuggestedIndexes } from "./SuggestedIndexes";
import { describeRouting } from "./routing";
import { TableView } from "./TableView";

const VIEWS = {
    table: TableView,
    json: JsonView,
    graph: lazy(() => import("./GraphView")),
    map: lazy(() => import("./MapView")),
    chart: lazy(() => import("./ChartView")),
};
const TITLES = ["Table", "JSON", "Graph", "Map", "Chart", "Plan"];

// Memoized, so that typing in the editor does not render the rows again.
const Rows = memo(function Rows({ view, result }: { view: keyof typeof VIEWS; result: Result }) {
    const View = VIEWS[view];
    return result.rows.length === 0 ? (
        <Hint>The query returned no rows.</Hint>
    ) : (
        <ErrorBoundary key={`${view} ${result.id}`}>
            <View result={result} />
        </ErrorBoundary>
    );
});

function summary({ rows, hasMore, extra: { stats } }: Result): string {
    const read = stats.documents_scanned + stats.documents_looked_up;
    return [
        `${hasMore ? "First " : ""}${counted(rows.length, "row")}`,
        stats.from_cache ? "from the cache" : duration(stats.execution_time_s),
        read && `${count(read)} read`,
        stats.writes_executed && `${count(stats.writes_executed)} written`,
        stats.writes_cascaded && `${count(stats.writes_cascaded)} more by foreign keys`,
        stats.writes_ignored && `${count(stats.writes_ignored)} not written`,
        describeRouting(stats.routing),
    ]
        .filter(Boolean)
        .join(" · ");
}

export function Results({ tab, run: { result, plan, failure } }: { tab: Tab; run: Run }) {
    const view = result ? tab.view : "plan";
    const submitted = (view === "plan" ? plan : result)?.submitted;
    const isEarlier = submitted !== undefined && !isSame(submitted, tab);
    const warnings = view === "plan" ? plan?.warnings : result?.extra.warnings;
    const fileName = toCatalogName(tab.title) || "rows";
    const head = (
        <Tabs value={view} aria-label="View" onChange={(_, chosen: Tab["view"]) => changeTab(tab.id, { view: chosen })}>
            {TITLES.filter((title) => title !== "Plan" || view === "plan" || !isSql(tab)).map((title) => (
                <TabButton
                    key={title}
                    label={title}
                    value={title.toLowerCase()}
                    disabled={!result && title !== "Plan"}
                    sx={{ px: { xs: 1, sm: 1.5 } }}
                />
            ))}
        </Tabs>
    );
    const actions = result && view !== "plan" && (
        <>
            <Hint role="status">{summary(result)}</Hint>
            {result.hasMore &&
                (isFull(result) ? (
                    <Hint>Export has the rest.</Hint>
                ) : (
                    <>
                        <Button
                            onClick={() => void fetchUpTo(tab, result, Math.min(result.rows.length + BATCH, ROWS_MAX))}
                        >
                            Load {count(BATCH)} more
                        </Button>
                        <Button onClick={() => void fetchUpTo(tab, result, ROWS_MAX)}>
                            Load up to {count(ROWS_MAX)}
                        </Button>
                    </>
                ))}
            <DialogButton
                reads
                dialog={(close) => (
                    <ExportDialog
                        source={result.submitted}
                        name={fileName}
                        loaded={result.rows}
                        isEarlier={isEarlier}
                        onClose={close}
                    />
                )}
            >
                Export
            </DialogButton>
        </>
    );
    return (
        <Panel title="Results" head={head} actions={actions}>
            {isEarlier && (
                <Alert severity="info" role="note" sx={{ py: 0 }}>
                    {view === "plan" ? "This plan is" : "These results are"} of an earlier query: its text, language,
                    parameters or namespace have changed since.
                </Alert>
            )}
            {submitted && !isSql(submitted) && <AttributeHints submitted={submitted} />}
            {failure && result && !isEarlier && view !== "plan" && (
                <Hint>
                    These are the rows of the last answer, <Since at={result.at} /> ago.
                </Hint>
            )}
            {[...new Set(warnings?.map(({ message }) => message))].map((message) => (
                <Alert key={message} severity="warning" sx={{ py: 0 }}>
                    {message}
                </Alert>
            ))}
            {view !== "plan" && result && <Rows view={view} result={result} />}
            {view === "plan" &&
                (plan ? (
                    <>
                        <PlanView plan={plan} />
                        <SuggestedIndexes namespace={plan.submitted.namespace} advice={plan} />
                    </>
                ) : (
                    <Hint>Explain shows the plan with estimated rows. Profile adds the real ones.</Hint>
                ))}
        </Panel>
    );
}
