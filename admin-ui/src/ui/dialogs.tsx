import { Button, type ButtonProps, Dialog, DialogActions, DialogContent, DialogTitle, Stack } from "@mui/material";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { flushSync } from "react-dom";
import type { QueryDraft } from "@/languages/draft";
import { useAction } from "./actions";
import { WriteButton } from "./controls";
import { ErrorAlert } from "./ErrorAlert";
import { recordWrite } from "./history";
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
    act: (writeId: string) => Promise<string>;
    /** The query that `act` sends under the write's id, if any. Its outcome can then be learned after a reload. */
    draft?: QueryDraft;
}

/** A dialog for a write, which the history records. After a failure it stays open with its input. */
export function ActionDialog({ verb, danger, ready = true, act, draft, children, onClose, ...sheet }: ActionProps) {
    const isOpen = useRef(true);
    useEffect(() => {
        isOpen.current = true;
        return () => {
            isOpen.current = false;
        };
    }, []);
    const { mutate, isPending, error } = useAction({
        mutationFn: () => recordWrite({ ...draft, title: sheet.title.replace(/\?$/, "") }, act),
        onSuccess: (message) => {
            // Closed before the notice appears, because closing moves the focus.
            if (isOpen.current) flushSync(onClose);
            notify(message);
        },
        onError: ({ message }) => {
            if (!isOpen.current) notify(`${sheet.title} ${message}`, "warning");
        },
    });
    return (
        <Sheet
            {...sheet}
            // Closing cannot take back a request that was sent.
            dismiss={isPending ? "Close" : sheet.dismiss}
            onClose={onClose}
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
