import { mdiAlert, mdiCheckCircle, mdiCloseOctagon, mdiHelpCircle } from "@mdi/js";
import { Box } from "@mui/material";
import { createContext, useContext } from "react";
import { Icon } from "./controls";

const STYLES = {
    healthy: ["success.main", mdiCheckCircle],
    degraded: ["warning.main", mdiAlert],
    failing: ["error.main", mdiCloseOctagon],
    down: ["error.main", mdiCloseOctagon],
    outdated: ["text.secondary", mdiHelpCircle],
} as const;

/** True around data that could not be refreshed. */
export const Outdated = createContext(false);

/** A health state as shape, color and text, so that it does not depend on any one of them. An old one is gray. */
export function Health({ is, children = is }: { is: keyof typeof STYLES; children?: string }) {
    const state = useContext(Outdated) ? "outdated" : is;
    const [color, icon] = STYLES[state];
    return (
        <Box
            component="span"
            data-health={state}
            sx={{ color, display: "inline-flex", alignItems: "center", gap: 0.5, verticalAlign: "middle" }}
        >
            <Icon path={icon} />
            {children}
        </Box>
    );
}
