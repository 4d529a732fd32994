import { useState } from "react";
import { logIn } from "@/api/login";
import { Input } from "@/ui/controls";
import { ActionDialog, type Closable } from "@/ui/dialogs";
import { useNewPassword } from "@/ui/NewPassword";

/** Changes the caller's own password through a login, which leaves this window with a valid session. */
export function ChangePassword({ user, onClose }: Closable & { user: string }) {
    const [current, setCurrent] = useState("");
    const [password, fields] = useNewPassword();
    async function change() {
        await logIn({ user, password: current, new_password: password });
        return "Your password is changed.";
    }
    return (
        <ActionDialog
            title="Change your password"
            verb="Change"
            ready={current !== "" && Boolean(password)}
            act={change}
            onClose={onClose}
        >
            Your sessions elsewhere end. Your API tokens stay valid.
            <Input
                autoFocus
                label="Current password"
                type="password"
                autoComplete="current-password"
                value={current}
                onChange={setCurrent}
            />
            {fields}
        </ActionDialog>
    );
}
