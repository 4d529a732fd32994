/** A text that the user takes elsewhere. */

import { Button } from "@mui/material";
import { useState } from "react";
import { Input } from "./controls";
import { MONOSPACE } from "./theme";

export function CopyField({ label, text }: { label: string; text: string }) {
    return (
        <Input
            autoFocus
            multiline
            label={label}
            value={text}
            onChange={() => undefined}
            onFocus={({ target }) => target.select()}
            slotProps={{ input: { readOnly: true, sx: { fontFamily: MONOSPACE, wordBreak: "break-all" } } }}
        />
    );
}

export function CopyButton({ text }: { text: string }) {
    const [label, setLabel] = useState("Copy");
    async function copy() {
        try {
            await navigator.clipboard.writeText(text);
            setLabel("Copied");
        } catch {
            // A browser offers no clipboard to a page without TLS, and the user may have denied it.
            setLabel("Not allowed: copy it by hand");
        }
    }
    return (
        <Button variant="contained" aria-live="polite" onClick={() => void copy()}>
            {label}
        </Button>
    );
}
