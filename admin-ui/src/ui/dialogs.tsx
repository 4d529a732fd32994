import { Button, type ButtonProps, Dialog, DialogActions, DialogContent, DialogTitle, Stack } from "@mui/material";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { flushSync } from "react-dom";
import { WriteButton } from "./controls";
import { ErrorAlert } from "./ErrorAlert";
import { notify } from "./notices";

export interface Closable {
    onClose: () => void;
}

interface SheetProps extends Closable {
    title: string;
    width?: "sm" | "md" | "lg";
    /** The label of the closing button, where "Cancel" would be ambiguous. */
    dismiss?: string;
    children: ReactNode;
}

/** A read-only dialog. */
export function Sheet({
    title,
    width = "sm",
    dismiss,
    action,
    onClose,
    children,
}: SheetProps & { action?: ReactNode }) {
    return (
        <Dialog
            open
            maxWidth={width}
            onClose={(_, why) => {
                if (why !== "backdropClick" || !action) onClose();
            }}
        >
            <form style={{ display: "contents" }} onSubmit={(event) => event.preventDefault()}>
                <DialogTitle sx={{ overflowWrap: "anywhere" }}>{title}</DialogTitle>
                <DialogContent dividers>
                    <Stack>{children}</Stack>
                </DialogContent>
                <DialogActions>
                    <Button onClick={onClose}>{dismiss ?? (action ? "Cancel" : "Close")}</Button>
                    {action}
                </DialogActions>
            </form>
        </Dialog>
    );
}

interface ActionProps extends SheetProps {
    verb: string;
    danger?: boolean;
    ready?: boolean;
    /** Performs the action and returns the success message. */
    act: () => Promise<string>;
}

/** A dialog for a write. After a failure it stays open with its input. */
export function ActionDialog({ verb, danger, ready = true, act, children, ...sheet }: ActionProps) {
    const { mutate, isPending, error } = useMutation({
        mutationFn: act,
        onSuccess: (message) => {
            // Closed before the notice appears, because closing moves the focus.
            flushSync(sheet.onClose);
            notify(message);
        },
    });
    return (
        <Sheet
            {...sheet}
            action={
                <WriteButton
                    type="submit"
                    variant="contained"
                    color={danger ? "error" : "primary"}
                    disabled={!ready}
                    loading={isPending}
                    onClick={() => mutate()}
                >
                    {verb}
                </WriteButton>
            }
        >
            {children}
            <ErrorAlert error={error} />
        </Sheet>
    );
}

/** A button that opens a fresh dialog. Unless it only `reads`, it is disabled during an outage. */
export function DialogButton({
    dialog,
    reads,
    ...button
}: ButtonProps & { reads?: boolean; dialog: (close: () => void) => ReactNode }) {
    const [open, setOpen] = useState(false);
    const Opener = reads ? Button : WriteButton;
    return (
        <>
            <Opener aria-haspopup="dialog" onClick={() => setOpen(true)} {...button} />
            {open && dialog(() => setOpen(false))}
        </>
    );
}
