import { Alert, Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { nodesQuery, useOutage, useSilence, useStatus } from "@/api/cluster";
import { useRights } from "@/api/rights";
import { Row } from "@/ui/layout";
import { href, useRoute } from "@/ui/route";

const HAVE_HEALTH_PANEL = ["topology", "metrics"];

/** The outage banner: the summary of the cluster's health, and links to other nodes if this one is down. */
export function Banner() {
    const outage = useOutage();
    const route = useRoute();
    const { status } = useStatus();
    const { data: nodes = [] } = useQuery({ ...nodesQuery, refetchInterval: 60_000, enabled: useRights().monitor });
    const silence = useSilence();
    const advice = !silence && !HAVE_HEALTH_PANEL.includes(route[0] ?? "") && (
        <Link color="inherit" href={href("topology")}>
            What to do
        </Link>
    );
    if (!outage) {
        const isFailing = status?.health?.state === "failing";
        return (
            (isFailing || status?.unreachable) && (
                <Alert severity={isFailing ? "error" : "warning"} sx={{ mb: 2 }}>
                    {status.health?.summary} {advice}
                </Alert>
            )
        );
    }
    const others = nodes.filter(({ node_id, endpoint }) => node_id !== status?.node_id && /^https?:/.test(endpoint));
    return (
        <Alert severity="error" sx={{ mb: 2 }}>
            <Row>
                <span id="outage">{outage} Nothing can be changed from here meanwhile.</span>
                {advice}
                {others.map(({ node_id, endpoint }) => (
                    <Link key={node_id} color="inherit" href={`${endpoint}/console/${href(...route)}`}>
                        Go to {node_id}
                    </Link>
                ))}
            </Row>
        </Alert>
    );
}
