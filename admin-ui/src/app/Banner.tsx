import { Alert, Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { nodesQuery, useOutage, useStatus } from "@/api/cluster";
import { useRights } from "@/api/rights";
import { Row } from "@/ui/layout";
import { href, useRoute } from "@/ui/route";

/** The outage banner: names unreachable nodes, and links to other nodes if this one is down. */
export function Banner() {
    const outage = useOutage();
    const route = useRoute();
    const { status } = useStatus();
    const { data: nodes = [] } = useQuery({ ...nodesQuery, refetchInterval: 60_000, enabled: useRights().monitor });
    if (!outage) {
        const unresponsive = status?.unreachable?.map(({ node_id }) => node_id).join(", ");
        return (
            unresponsive && (
                <Alert severity="warning" sx={{ mb: 2 }}>
                    {status?.node_id} gets no answer from {unresponsive}.
                </Alert>
            )
        );
    }
    const others = nodes.filter(({ node_id, endpoint }) => node_id !== status?.node_id && /^https?:/.test(endpoint));
    return (
        <Alert severity="error" sx={{ mb: 2 }}>
            <Row>
                <span id="outage">{outage} Nothing can be changed from here meanwhile.</span>
                {others.map(({ node_id, endpoint }) => (
                    <Link key={node_id} color="inherit" href={`${endpoint}/console/${href(...route)}`}>
                        Go to {node_id}
                    </Link>
                ))}
            </Row>
        </Alert>
    );
}
