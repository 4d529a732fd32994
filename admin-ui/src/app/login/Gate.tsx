import { Box, Dialog, LinearProgress } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { callerQuery } from "@/api/login";
import { useSession } from "@/api/session";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { LoginForm } from "./LoginForm";

/** Shows the pages once their user is known. When the session ends they stay as they are, behind the login form. */
export function Gate({ children }: { children: ReactNode }) {
    const { caller, phase } = useSession();
    const { error } = useQuery({ ...callerQuery, enabled: phase === "active" });
    if (phase === "leaving") return null;
    if (!caller) {
        const waiting = error ? <ErrorAlert error={error} /> : <LinearProgress aria-label="Loading" />;
        return <Box component="main">{phase === "locked" ? <LoginForm /> : waiting}</Box>;
    }
    return (
        <>
            {children}
            {phase === "locked" && (
                <Dialog
                    open
                    fullScreen
                    transitionDuration={0}
                    sx={{ zIndex: "tooltip" }}
                    slotProps={{
                        paper: {
                            "aria-label": "Log in",
                            sx: { "&&": { m: 0, width: "100%" }, display: "block", bgcolor: "background.default" },
                        },
                    }}
                >
                    <LoginForm />
                </Dialog>
            )}
        </>
    );
}
