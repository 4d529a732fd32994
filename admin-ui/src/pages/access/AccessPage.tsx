import { Alert, Stack, Tab, Tabs, Typography } from "@mui/material";
import type { ComponentType } from "react";
import { type Rights, useRights } from "@/api/rights";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { go, useRoute } from "@/ui/route";
import { Audit } from "./Audit";
import { Grants } from "./Grants";
import { Mode } from "./Mode";
import { Quotas } from "./Quotas";
import { Roles } from "./Roles";
import { Tokens } from "./Tokens";
import { Users } from "./Users";

const SECTIONS: [string, ComponentType, (may: Rights) => boolean][] = [
    ["Users", Users, (may) => may.manageCluster],
    ["Roles", Roles, (may) => may.manage()],
    ["Grants", Grants, (may) => may.manage()],
    ["Tokens", Tokens, (may) => may.manageCluster || may.ownTokens],
    ["Quotas", Quotas, (may) => may.monitor || may.readAll()],
    ["Audit", Audit, (may) => may.manage()],
    ["Mode", Mode, (may) => may.manageCluster],
];

/** `#/access/SECTION`. */
export default function AccessPage() {
    const may = useRights();
    const [, named] = useRoute();
    const sections = SECTIONS.filter(([, , isAllowed]) => isAllowed(may));
    const [chosen, Section] = sections.find(([title]) => title.toLowerCase() === named) ?? sections[0] ?? [];
    return (
        <Stack spacing={1}>
            <Typography variant="h1">Access</Typography>
            {!may.read() && !may.monitor && <Alert severity="info">You have no role. Ask an admin for a grant.</Alert>}
            {Section && (
                <>
                    <Tabs
                        value={chosen}
                        aria-label="Access"
                        variant="scrollable"
                        onChange={(_, title: string) => go("access", title.toLowerCase())}
                        sx={{ "& button": { px: { xs: 0.625, sm: 1.5 } } }}
                    >
                        {sections.map(([title]) => (
                            <Tab key={title} value={title} label={title} />
                        ))}
                    </Tabs>
                    <ErrorBoundary key={chosen}>
                        <Section />
                    </ErrorBoundary>
                </>
            )}
        </Stack>
    );
}
