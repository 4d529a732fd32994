import { Alert, Button, Divider, Paper, Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import type { Api } from "@/api/call";
import { problemOf } from "@/api/errors";
import { logIn, logInWithToken, logOut, methodsQuery } from "@/api/login";
import { signOn } from "@/api/oidc";
import { useSession } from "@/api/session";
import { useAction } from "@/ui/actions";
import { Input } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { useNewPassword } from "@/ui/NewPassword";
import logo from "@/app/logo.svg";

interface StepProps {
    verb: string;
    ready: boolean;
    act: () => Promise<void>;
    children: ReactNode;
}

function Step({ verb, ready, act, children }: StepProps) {
    const { mutate, isPending, error } = useAction({ mutationFn: act, gcTime: 0 });
    return (
        <Stack
            component="form"
            onSubmit={(event) => {
                event.preventDefault();
                if (ready && !isPending) mutate();
            }}
        >
            {children}
            <ErrorAlert error={error} />
            <Button type="submit" variant="contained" size="medium" disabled={!ready} loading={isPending}>
                {verb}
            </Button>
        </Stack>
    );
}

function FirstPassword({ login }: { login: Api["Login"] }) {
    const [password, fields] = useNewPassword({ autoFocus: true });
    return (
        <Step
            verb="Set the password and log in"
            ready={Boolean(password)}
            act={() => logIn({ ...login, new_password: password })}
        >
            <Alert severity="info">This was a one-time password. Choose your own for {login.user}.</Alert>
            {fields}
        </Step>
    );
}

function WithPassword({ known = "" }: { known?: string }) {
    const [user, setUser] = useState(known);
    const [password, setPassword] = useState("");
    const [isOneTime, setOneTime] = useState(false);
    const login = { user: user.trim(), password };
    async function act() {
        try {
            await logIn(login);
        } catch (error) {
            if (problemOf(error)?.code !== "password_change_required") throw error;
            setOneTime(true);
        }
    }
    if (isOneTime) return <FirstPassword login={login} />;
    return (
        <Step verb="Log in" ready={login.user !== "" && password !== ""} act={act}>
            <Input
                autoFocus={!known}
                label="User"
                autoComplete="username"
                slotProps={{ htmlInput: { autoCapitalize: "none" } }}
                value={user}
                onChange={setUser}
            />
            <Input
                autoFocus={Boolean(known)}
                label="Password"
                type="password"
                autoComplete="current-password"
                value={password}
                onChange={setPassword}
            />
        </Step>
    );
}

function WithToken() {
    const [token, setToken] = useState("");
    return (
        <Step verb="Log in" ready={token.trim() !== ""} act={() => logInWithToken(token.trim())}>
            <Input
                autoFocus
                label="Token"
                type="password"
                helperText="An API token, or what themis-admin login prints."
                value={token}
                onChange={setToken}
            />
        </Step>
    );
}

function WithProvider({ provider }: { provider: Api["OidcClient"] }) {
    const { mutate, error } = useAction({ mutationFn: () => signOn(provider) });
    if (provider.problem) return <Alert severity="warning">Single sign-on is unavailable: {provider.problem}</Alert>;
    return (
        <>
            <Button variant="outlined" size="medium" onClick={() => mutate()}>
                Use single sign-on
            </Button>
            <ErrorAlert error={error} />
        </>
    );
}

export function LoginForm() {
    const { caller, token, failure } = useSession();
    const { data: methods } = useQuery(methodsQuery);
    const [pastes, setPastes] = useState(false);
    const known = caller?.credential?.kind === "session" ? caller.user : undefined;
    // Without a token there is no session to end, so the page stays as it is.
    const skip = () => (token ? logOut() : useSession.setState({ phase: "active", failure: undefined }));
    return (
        <Paper variant="outlined" sx={{ width: "min(400px, 100% - 16px)", mx: "auto", mt: "10vh", mb: 2, p: 3 }}>
            <Stack>
                <Row sx={{ gap: 1.5, flexWrap: "nowrap", mb: 1 }}>
                    <img src={logo} alt="" width={44} height={44} />
                    <div>
                        <Typography variant="h1">Log in to ThemisDB</Typography>
                        <Hint sx={{ overflowWrap: "anywhere" }}>{location.host}</Hint>
                    </div>
                </Row>
                {token && <Alert severity="info">Your session has ended. Log in again to continue your work.</Alert>}
                <ErrorAlert error={failure} />
                {pastes ? <WithToken /> : <WithPassword known={known} />}
                <Divider aria-hidden>
                    <Hint>or</Hint>
                </Divider>
                <Stack spacing={1}>
                    {methods?.oidc && <WithProvider provider={methods.oidc} />}
                    <Button variant="outlined" size="medium" onClick={() => setPastes(!pastes)}>
                        Use a {pastes ? "password" : "token"}
                    </Button>
                    {methods && methods.mode !== "enforced" && (
                        <Button size="medium" onClick={skip}>
                            Continue without a login
                        </Button>
                    )}
                </Stack>
            </Stack>
        </Paper>
    );
}
