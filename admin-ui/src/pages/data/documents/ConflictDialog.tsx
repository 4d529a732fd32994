import { Box, Chip, Radio } from "@mui/material";
import { useMemo, useState } from "react";
import { orNull } from "@/api/errors";
import { ValueSheet } from "@/results/ValueSheet";
import { type Column, DataTable } from "@/ui/DataTable";
import { ActionDialog, type Closable, DialogButton } from "@/ui/dialogs";
import { Hint } from "@/ui/layout";
import { parse } from "@/values/json";
import { type Change, merge, type Side } from "@/values/merge";
import { abbreviate, counted } from "@/values/format";
import type { Draft } from "./drafts";
import { type Address, read, type Version, write } from "./stored";

const SHOWN = 200;

function Value({ text }: { text: string | undefined }) {
    if (text === undefined) return <Hint>not there</Hint>;
    return (
        <>
            <code>{abbreviate(text, SHOWN)}</code>
            {text.length > SHOWN && (
                <DialogButton
                    reads
                    dialog={(close) => <ValueSheet title="The whole value" value={parse(text)} onClose={close} />}
                >
                    Show all
                </DialogButton>
            )}
        </>
    );
}

/** Resolves a write conflict with a three-way merge. Changes to different attributes are both kept. */
export function ConflictDialog({
    address,
    mine,
    onSaved,
    onClose,
    ...first
}: Closable & { address: Address; mine: Draft; theirs: Version | null; onSaved: () => void }) {
    const [theirs, setTheirs] = useState(first.theirs);
    const [chosen, setChosen] = useState<Record<string, Side>>({});
    const merged = useMemo(
        () => theirs && merge({ base: mine.base.text, theirs: theirs.text, mine: mine.text }, chosen),
        [mine, theirs, chosen],
    );

    async function save(writeId: string) {
        if (!(await orNull(write(writeId, address, merged?.text ?? mine.text, theirs), "precondition_failed"))) {
            setTheirs(await read(address));
            setChosen({});
            throw new Error("The document changed again, so nothing was saved. Its current version is shown above.");
        }
        onSaved();
        return "The document is saved.";
    }

    if (!merged) {
        return (
            <ActionDialog
                title="This document was deleted by another client"
                verb="Create it again"
                act={save}
                onClose={onClose}
            >
                Your version is not saved.
            </ActionDialog>
        );
    }
    const side = (name: string, whose: Side): Column<Change> => ({
        name,
        wraps: true,
        cell: ({ pointer, conflicts, taken, [whose]: text }) => (
            <>
                {conflicts && (
                    <Radio
                        size="small"
                        name={pointer}
                        checked={taken === whose}
                        slotProps={{ input: { "aria-label": `Keep ${whose} for ${pointer}` } }}
                        sx={{ ml: -1 }}
                        onChange={() => setChosen({ ...chosen, [pointer]: whose })}
                    />
                )}
                <Value text={text} /> {taken === whose && <Chip color="success" label="kept" />}
            </>
        ),
    });
    const columns: Column<Change>[] = [
        { name: "Member", value: ({ pointer }) => pointer.slice(1) },
        { name: "Base", wraps: true, cell: ({ base }) => <Value text={base} /> },
        side("Theirs", "theirs"),
        side("Mine", "mine"),
    ];
    const undecided = merged.changes.filter(({ taken }) => !taken).length;
    return (
        <ActionDialog
            title="This document was changed by another client"
            width="lg"
            verb="Save merged"
            ready={undecided === 0}
            act={save}
            onClose={onClose}
        >
            <span role="status">
                {undecided
                    ? `Both of you have changed ${counted(undecided, "member")}: choose what to keep.`
                    : "The changes do not conflict."}
            </span>
            <Box
                sx={{
                    display: "contents",
                    "& table :is(td, th, td.wraps)": { minWidth: 72, px: { xs: 0.5, sm: 1.5 } },
                }}
            >
                <DataTable
                    label="Changes"
                    columns={columns}
                    rows={merged.changes.toSorted((a, b) => Number(b.conflicts) - Number(a.conflicts))}
                    sortable={false}
                    empty="No value differs."
                />
            </Box>
        </ActionDialog>
    );
}
