/** Edits one attribute of a document inline. */

import { Button, Popover, Stack } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useAction } from "@/ui/actions";
import { Choice, Input, WriteButton } from "@/ui/controls";
import type { Closable } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { notify } from "@/ui/notices";
import { RemoteData } from "@/ui/RemoteData";
import { THEME_COLORS } from "@/ui/theme";
import { compact } from "@/values/json";
import { members, withMember } from "@/values/merge";
import { type Input as Typed, inputOf, jsonOf, type Kind, KINDS } from "@/values/typed";
import { ConflictDialog } from "./ConflictDialog";
import type { Draft } from "./drafts";
import { type Address, read, save as saveDocument, type Version } from "./stored";

export interface Cell {
    address: Address;
    name: string;
    /** The type of the column's other values, for a member that has none. */
    usual: Kind;
    anchor: HTMLElement;
}

function Form({ cell: { address, name, usual }, base, onClose }: Closable & { cell: Cell; base: Version }) {
    const [first] = useState(() => inputOf(members(compact(base.text))?.get(name), usual));
    const [input, setInput] = useState<Typed>(first);
    const [conflict, setConflict] = useState<{ mine: Draft; theirs: Version | null }>();
    const { mutate, isPending, error } = useAction({
        mutationFn: async () => {
            const text = withMember(base.text, name, jsonOf(input));
            if (await saveDocument(address, text, base)) {
                onClose();
                notify("The document is saved.");
            } else {
                setConflict({ mine: { base, text }, theirs: await read(address) });
            }
        },
    });
    const save = () => {
        if (input === first) onClose();
        else mutate();
    };
    return (
        <>
            <Input
                autoFocus
                multiline
                maxRows={8}
                label={name}
                value={input.text}
                onChange={(text) => setInput({ ...input, text })}
                onFocus={({ target }) => target.select()}
                onKeyDown={(event) => {
                    if (event.key !== "Enter" || event.shiftKey || event.nativeEvent.isComposing) return;
                    event.preventDefault();
                    save();
                }}
            />
            <Row>
                <Choice
                    label="Type"
                    value={input.kind}
                    options={KINDS}
                    onChange={(kind) => setInput({ ...input, kind })}
                />
                <Button sx={{ ml: "auto" }} onClick={onClose}>
                    Cancel
                </Button>
                <WriteButton variant="contained" loading={isPending} onClick={save}>
                    Save
                </WriteButton>
            </Row>
            <ErrorAlert error={error} />
            {conflict && (
                <ConflictDialog
                    address={address}
                    {...conflict}
                    onSaved={onClose}
                    onClose={() => setConflict(undefined)}
                />
            )}
        </>
    );
}

export function CellEditor({ cell, onClose }: Closable & { cell: Cell }) {
    // The list may be stale and truncates long values. The edit starts from this version, and is conditional on it.
    const base = useQuery({
        queryKey: ["edited", cell.address],
        queryFn: () => read(cell.address),
        staleTime: "static",
        gcTime: 0,
    });
    const [{ left, top }] = useState(() => cell.anchor.getBoundingClientRect());
    const paper = { role: "dialog", "aria-label": `Edit ${cell.name} of ${cell.address.key}` };
    return (
        <Popover
            open
            anchorReference="anchorPosition"
            anchorPosition={{ left: left - 12, top: top - 20 }}
            transitionDuration={0}
            slotProps={{ paper: { ...paper, sx: { border: `1px solid ${THEME_COLORS.faint}` } } }}
            onClose={onClose}
        >
            <Stack spacing={1.5} sx={{ p: 1.5, pt: 2, width: 320, maxWidth: "100%", minHeight: 120 }}>
                <RemoteData query={base}>
                    {(found) =>
                        found ? (
                            <Form cell={cell} base={found} onClose={onClose} />
                        ) : (
                            <Hint>This document was deleted by another client.</Hint>
                        )
                    }
                </RemoteData>
            </Stack>
        </Popover>
    );
}
