/** The node's account of the cluster's health, which `themis-admin status` prints too. Nothing is derived here. */

import { Alert } from "@mui/material";
import type { UseQueryResult } from "@tanstack/react-query";
import type { Api } from "@/api/call";
import { formatTime } from "@/values/format";
import { Health } from "./Health";
import { Hint, Row } from "./layout";
import { Panel } from "./Panel";
import { RemoteData } from "./RemoteData";

const SEVERITIES = { failing: "error", at_risk: "warning", notice: "info" } as const;

/** The node quotes commands in backticks. */
const withCode = (text: string) => text.split("`").map((part, at) => (at % 2 ? <code key={at}>{part}</code> : part));

function Finding({ finding: { severity, problem, remedy, since } }: { finding: Api["HealthFinding"] }) {
    return (
        <Alert severity={SEVERITIES[severity]} role="note" sx={{ py: 0, overflowWrap: "anywhere" }}>
            {withCode(problem)}
            {since && ` (noticed ${formatTime(since)})`}
            {remedy && (
                <div>
                    <b>What to do:</b> {withCode(remedy)}
                </div>
            )}
        </Alert>
    );
}

function Report({ node, report }: { node: string; report: Api["HealthReport"] }) {
    return (
        <>
            <Row sx={{ justifyContent: "space-between" }}>
                <b>
                    <Health is={report.state}>{report.summary}</Health>
                </b>
                <Hint>
                    Checked by {node}, {formatTime(report.checked_at)}
                </Hint>
            </Row>
            {report.findings.map((finding) => (
                <Finding key={finding.problem} finding={finding} />
            ))}
            {report.losses.length > 0 && (
                <Row sx={{ columnGap: 2 }}>
                    {report.losses.map(({ survived, description }) => (
                        <Health key={description} is={survived ? "healthy" : "degraded"}>
                            {`${survived ? "Survives" : "At risk:"} ${description}`}
                        </Health>
                    ))}
                </Row>
            )}
        </>
    );
}

export function HealthPanel({ query }: { query: UseQueryResult<Api["ClusterStatus"]> }) {
    return (
        <Panel title="Health">
            <RemoteData live query={query}>
                {({ node_id, health }) =>
                    health ? <Report node={node_id} report={health} /> : `${node_id} runs an older release.`
                }
            </RemoteData>
        </Panel>
    );
}
