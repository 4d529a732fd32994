/** Components and queries shared by the sections of the Access page. */

import { Autocomplete, TextField } from "@mui/material";
import { queryOptions } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { POLL_MS } from "@/api/cache";
import { call } from "@/api/call";
import { orNull } from "@/api/errors";
import type { Column } from "@/ui/DataTable";
import { ActionDialog, DialogButton } from "@/ui/dialogs";
import { formatTime } from "@/values/format";

export const usersQuery = queryOptions({
    queryKey: ["users"],
    queryFn: async () => (await call("get", "/access/users", {})).items,
    refetchInterval: POLL_MS,
});

export const grantsQuery = queryOptions({
    queryKey: ["grants"],
    queryFn: async () => (await call("get", "/access/grants", {})).items,
    refetchInterval: POLL_MS,
});

export const rolesQuery = (namespace: string) =>
    queryOptions({
        queryKey: ["roles", namespace],
        queryFn: async () =>
            (await orNull(call("get", "/namespaces/{namespace}/roles", { path: { namespace } }), "namespace_not_found"))
                ?.items ?? [],
    });

export function times<T>(name: string, value: (row: T) => string): Column<T> {
    return { name, value, cell: (row) => formatTime(value(row)) };
}

interface RemovalProps {
    verb: string;
    /** The object of the verb, such as "the user ann". */
    what: string;
    act: () => Promise<string>;
    children: ReactNode;
}

/** A row action that asks for confirmation. */
export function Removal({ verb, what, act, children }: RemovalProps) {
    return (
        <DialogButton
            color="error"
            aria-label={`${verb} ${what}`}
            dialog={(close) => (
                <ActionDialog danger title={`${verb} ${what}?`} verb={verb} act={act} onClose={close}>
                    {children}
                </ActionDialog>
            )}
        >
            {verb}
        </DialogButton>
    );
}

interface NameProps {
    label: string;
    hint?: string;
    autoFocus?: boolean;
    known: readonly string[];
    value: string;
    onChange: (value: string) => void;
}

/** A name with suggestions. Any can be typed, because not everybody may list users and namespaces. */
export function NameInput({ label, hint, autoFocus, known, value, onChange }: NameProps) {
    return (
        <Autocomplete
            freeSolo
            disableClearable
            size="small"
            options={known}
            inputValue={value}
            onInputChange={(_, typed) => onChange(typed.trim())}
            renderInput={(input) => <TextField {...input} autoFocus={autoFocus} label={label} helperText={hint} />}
        />
    );
}
