import { mdiAlert, mdiCheckCircle, mdiCloseOctagon } from "@mdi/js";
import { Box } from "@mui/material";
import { Icon } from "./controls";

const STYLES = {
    healthy: ["success.main", mdiCheckCircle],
    degraded: ["warning.main", mdiAlert],
    down: ["error.main", mdiCloseOctagon],
} as const;

/** A health state as shape, color and text, so that it does not depend on any one of them. */
export function Health({ is, children = is }: { is: keyof typeof STYLES; children?: string }) {
    const [color, icon] = STYLES[is];
    return (
        <Box
            component="span"
            sx={{ color, display: "inline-flex", alignItems: "center", gap: 0.5, verticalAlign: "middle" }}
        >
            <Icon path={icon} />
            {children}
        </Box>
    );
}
