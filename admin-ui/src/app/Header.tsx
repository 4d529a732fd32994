import { mdiMagnify, mdiThemeLightDark } from "@mdi/js";
import { Box, Button, Link, useColorScheme } from "@mui/material";
import { useEffect, useState } from "react";
import { useStatus } from "@/api/cluster";
import { useCaller } from "@/api/rights";
import { Icon, IconAction } from "@/ui/controls";
import { Health } from "@/ui/Health";
import { Hint, Row } from "@/ui/layout";
import { href } from "@/ui/route";
import { counted } from "@/values/format";
import { CommandPalette } from "./CommandPalette";
import { Account } from "./login/Account";
import logo from "./logo.svg";
import { usePages } from "./pages";

function ClusterHealth() {
    const { status, error } = useStatus();
    if (error) return <Health is="down">No answer</Health>;
    if (!status) return null;
    const { cluster, node_id, findings, health } = status;
    return (
        <>
            <Hint sx={{ display: { xs: "none", lg: "inline" } }}>
                {cluster}, seen from {node_id}
            </Hint>
            <Link href={href("metrics")} underline="hover" sx={{ p: 0.5 }}>
                {findings.length ? (
                    <Health is={health?.state ?? "degraded"}>{counted(findings.length, "finding")}</Health>
                ) : (
                    <Health is="healthy" />
                )}
            </Link>
        </>
    );
}

function SchemeSwitch() {
    const { colorScheme, setMode } = useColorScheme();
    const other = colorScheme === "dark" ? "light" : "dark";
    // Choosing the system's color scheme removes the override.
    const choose = () => setMode(matchMedia(`(prefers-color-scheme: ${other})`).matches ? "system" : other);
    return <IconAction icon={mdiThemeLightDark} label={`Use the ${other} theme`} onClick={choose} />;
}

export function Header({ path, namespace }: { path: string; namespace: string }) {
    const pages = usePages();
    const caller = useCaller();
    const [searching, setSearching] = useState(false);
    useEffect(() => {
        const open = (event: KeyboardEvent) => {
            if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
            event.preventDefault();
            event.stopPropagation();
            // A dialog below it would take the focus away when it closes.
            if (!document.querySelector("[aria-modal=true]")) setSearching(true);
        };
        addEventListener("keydown", open, { capture: true });
        return () => removeEventListener("keydown", open, { capture: true });
    }, []);
    return (
        <Row
            as="header"
            data-pane
            tabIndex={-1}
            sx={{ px: 2, rowGap: 0, bgcolor: "background.paper", borderBottom: 1, borderColor: "divider" }}
        >
            <Row sx={{ fontWeight: 700, fontSize: "1rem", py: 1.25, mr: { sm: 2 } }}>
                <img src={logo} alt="" width={26} height={26} />
                <Box component="span" sx={{ display: { xs: "none", sm: "inline" } }}>
                    ThemisDB
                </Box>
            </Row>
            <Box
                component="nav"
                aria-label="Pages"
                sx={{
                    display: "flex",
                    alignSelf: "stretch",
                    order: { xs: 1, sm: 0 },
                    width: { xs: "100%", sm: "auto" },
                }}
            >
                {pages.map((page) => (
                    <Button
                        key={page.path}
                        href={href(page.path)}
                        aria-current={page.path === path ? "page" : undefined}
                        startIcon={<Icon path={page.icon} />}
                        sx={{
                            flex: "auto",
                            minWidth: 0,
                            px: { sm: 2 },
                            py: 1,
                            borderRadius: 0,
                            color: "text.secondary",
                            "&[aria-current]": { color: "primary.main", boxShadow: "inset 0 -3px" },
                            ".MuiButton-icon": { display: { xs: "none", md: "flex" } },
                        }}
                    >
                        {page.title}
                    </Button>
                ))}
            </Box>
            <Row sx={{ ml: "auto", justifyContent: "end", gap: { xs: 0.25, sm: 1 } }}>
                <ClusterHealth />
                <IconAction icon={mdiMagnify} label="Go to (Ctrl+K)" onClick={() => setSearching(true)} />
                <SchemeSwitch />
                {caller && <Account caller={caller} />}
            </Row>
            {searching && <CommandPalette namespace={namespace} onClose={() => setSearching(false)} />}
        </Row>
    );
}
