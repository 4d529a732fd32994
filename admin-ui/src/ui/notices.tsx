import { Alert, Snackbar } from "@mui/material";
import { create } from "zustand";

const useNotice = create<{ text?: string; severity?: "success" | "warning" }>(() => ({}));

/** Shows a toast. A warning stays until it is closed. */
export function notify(text: string, severity: "success" | "warning" = "success"): void {
    useNotice.setState({ text, severity });
}

export function Notices() {
    const { text, severity } = useNotice();
    const close = () => useNotice.setState({ text: undefined });
    return (
        text && (
            <Snackbar key={text} open autoHideDuration={severity === "success" ? 6000 : null} onClose={close}>
                <Alert severity={severity} onClose={close} elevation={4}>
                    {text}
                </Alert>
            </Snackbar>
        )
    );
}
