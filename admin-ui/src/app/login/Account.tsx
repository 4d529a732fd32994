import { mdiAccountCircleOutline, mdiLockOpenVariantOutline } from "@mdi/js";
import { Box, Button } from "@mui/material";
import { useState } from "react";
import { logOut, revokeSession } from "@/api/login";
import { signOff } from "@/api/oidc";
import { type Caller, useSession } from "@/api/session";
import { ChangePassword } from "@/pages/access/ChangePassword";
import { HeldRoles } from "@/pages/access/HeldRoles";
import { useAction } from "@/ui/actions";
import { Check, Icon } from "@/ui/controls";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint } from "@/ui/layout";
import { href } from "@/ui/route";
import { formatTime } from "@/values/format";
import { eraseStores } from "@/ui/persistedStore";

function AccountSheet({ user, caller, onClose }: Closable & { user: string; caller: Caller }) {
    const { credential, grants, expires_at = credential?.expires_at } = caller;
    const [erases, setErases] = useState(false);
    const [changes, setChanges] = useState(false);
    function leave() {
        if (erases) eraseStores();
        if (!credential) signOff();
        logOut();
    }
    const { mutate, isPending, error } = useAction({ mutationFn: () => revokeSession().then(leave) });
    if (changes) return <ChangePassword user={user} onClose={onClose} />;
    const action = expires_at && (
        <Button variant="contained" loading={isPending} onClick={error ? leave : () => mutate()}>
            {error ? "Log out in this browser only" : "Log out"}
        </Button>
    );
    return (
        <Sheet title={`Logged in as ${user}`} dismiss="Close" action={action} onClose={onClose}>
            <HeldRoles grants={grants} />
            <Hint>
                {expires_at
                    ? `Your ${credential?.kind === "api" ? "token" : "session"} lasts until ${formatTime(expires_at)}.`
                    : "Your browser's client certificate identifies you."}
            </Hint>
            {credential?.kind === "session" && (
                <Button variant="outlined" sx={{ alignSelf: "start" }} onClick={() => setChanges(true)}>
                    Change password
                </Button>
            )}
            {expires_at && (
                <Check label="Erase my tabs and history when I log out" value={erases} onChange={setErases} />
            )}
            <ErrorAlert error={error} />
        </Sheet>
    );
}

/** Shows in the header who is logged in, and warns if access is not enforced. */
export function Account({ caller }: { caller: Caller }) {
    const { mode, user } = caller;
    return (
        <>
            {mode !== "enforced" && (
                <Button
                    color="warning"
                    aria-label="No access control"
                    href={href("access", "mode")}
                    title="Access is not enforced: you may do everything without a login."
                    startIcon={<Icon path={mdiLockOpenVariantOutline} />}
                >
                    <Box component="span" sx={{ display: { xs: "none", md: "inline" } }}>
                        No access control
                    </Box>
                </Button>
            )}
            {user && (
                <DialogButton
                    reads
                    aria-label={`Account of ${user}`}
                    sx={{ minWidth: 0 }}
                    startIcon={<Icon path={mdiAccountCircleOutline} />}
                    dialog={(close) => <AccountSheet user={user} caller={caller} onClose={close} />}
                >
                    <Box
                        component="span"
                        sx={{
                            display: { xs: mode === "enforced" ? "block" : "none", md: "block" },
                            maxWidth: { xs: 64, md: 180 },
                            overflow: "hidden",
                            textOverflow: "ellipsis",
                            whiteSpace: "nowrap",
                        }}
                    >
                        {user}
                    </Box>
                </DialogButton>
            )}
            {!user && mode === "observe" && (
                <Button onClick={() => useSession.setState({ phase: "locked" })}>Log in</Button>
            )}
        </>
    );
}
