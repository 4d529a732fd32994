import { Chip } from "@mui/material";
import type { Api } from "@/api/call";
import { ALL } from "@/api/rights";
import { Hint, Row } from "@/ui/layout";

export const placeOf = (namespace: string): string => (namespace === ALL ? "all namespaces" : namespace);

export const roleOf = ({ role, namespace, act_as }: Omit<Api["Grant"], "user">): string =>
    role === "operator" ? role : `${act_as ? "acting as " : ""}${role} in ${placeOf(namespace)}`;

export function HeldRoles({ grants }: { grants: Api["Grant"][] }) {
    if (grants.length === 0) return <Hint>No roles</Hint>;
    return (
        <Row sx={{ gap: 0.5 }}>
            {grants.map(roleOf).map((role) => (
                <Chip key={role} label={role} />
            ))}
        </Row>
    );
}
