import { type ReactNode, useState } from "react";
import { Input } from "./controls";

const LENGTH_MIN = 8;

/** Two fields for a new password. It is undefined until it is long enough and both agree. */
export function useNewPassword({ autoFocus = false } = {}): [string | undefined, ReactNode] {
    const [password, setPassword] = useState("");
    const [again, setAgain] = useState("");
    const differs = !password.startsWith(again);
    const sharedOptions = { type: "password", autoComplete: "new-password" };
    const fields = (
        <>
            <Input
                {...sharedOptions}
                autoFocus={autoFocus}
                label="New password"
                helperText={`At least ${LENGTH_MIN} characters.`}
                value={password}
                onChange={setPassword}
            />
            <Input
                {...sharedOptions}
                label="New password again"
                error={differs}
                helperText={differs && "The passwords differ."}
                value={again}
                onChange={setAgain}
            />
        </>
    );
    return [password.length >= LENGTH_MIN && password === again ? password : undefined, fields];
}
