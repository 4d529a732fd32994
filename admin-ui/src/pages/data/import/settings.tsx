/** The options of `themis import` as a form. Each change parses the file again. */

import { useState } from "react";
import { Check, Choice, Input } from "@/ui/controls";
import { Hint, Tiles } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { readList } from "@/values/input";
import type { Settings } from "./job";

export interface SettingsProps {
    options: Settings;
    set: (name: keyof Settings, value: unknown) => void;
}

const DUPLICATES = [
    ["fail", "reject the row"],
    ["skip", "leave the row out"],
    ["replace", "replace the document"],
    ["merge", "merge the row into it"],
] as const;

/** A text field that commits on blur or Enter. */
function CommittedInput({
    label,
    placeholder,
    value = "",
    onChange,
}: {
    label: string;
    placeholder?: string;
    value?: string | number;
    onChange: (text: string) => void;
}) {
    const [typed, setTyped] = useState<string>();
    const settle = () => {
        if (typed !== undefined && typed !== String(value)) onChange(typed);
        setTyped(undefined);
    };
    return (
        <Input
            label={label}
            placeholder={placeholder}
            value={typed ?? String(value)}
            onChange={setTyped}
            onBlur={settle}
            onKeyDown={({ key }) => {
                if (key === "Enter") settle();
            }}
        />
    );
}

export function StoringOptions({ columns, options, set }: SettingsProps & { columns: string[] }) {
    return (
        <>
            <MultiSelect
                label="Key"
                hint="The columns that name a document."
                options={columns}
                value={options.key ?? []}
                onChange={(key) => set("key", key)}
            />
            <Choice
                label="If the key is taken"
                value={options.on_duplicate ?? "fail"}
                options={DUPLICATES}
                onChange={(policy) => set("on_duplicate", policy)}
            />
            <Choice
                label="Model of a new collection"
                value={options.model ?? ""}
                options={["", "document", "relational", "graph", "vector", "timeseries"]}
                onChange={(model) => set("model", model)}
            />
            <Tiles minimum={130}>
                <CommittedInput
                    label="Edges from"
                    placeholder="airports/origin"
                    value={options.edge_from}
                    onChange={(end) => set("edge_from", end)}
                />
                <CommittedInput
                    label="Edges to"
                    placeholder="airports/dest"
                    value={options.edge_to}
                    onChange={(end) => set("edge_to", end)}
                />
            </Tiles>
            <Check
                label="Make a table with these columns"
                value={options.table ?? false}
                onChange={(table) => set("table", table)}
            />
        </>
    );
}

export function ReadingOptions({ options, set }: SettingsProps) {
    const text = (name: "encoding" | "separator" | "sheet") => ({
        value: options[name],
        onChange: (value: string) => set(name, value),
    });
    const row = (name: "header" | "last_row") => ({
        value: options[name],
        onChange: (value: string) => set(name, /^\d+$/.test(value) ? Number(value) : value),
    });
    return (
        <>
            <Hint>Empty options are detected automatically.</Hint>
            <Tiles minimum={130}>
                <CommittedInput label="Encoding" placeholder="cp1250" {...text("encoding")} />
                <CommittedInput label="Separator" placeholder="; or tab" {...text("separator")} />
                <CommittedInput label="Header row" placeholder="0 for none" {...row("header")} />
                <CommittedInput label="Last row" {...row("last_row")} />
                <Choice
                    label="Decimal mark"
                    value={options.decimal ?? ""}
                    options={["", [".", "point"], [",", "comma"]]}
                    onChange={(mark) => set("decimal", mark)}
                />
                <Choice
                    label="Dates"
                    value={options.dates ?? ""}
                    options={["", "day-first", "month-first", "year-first"]}
                    onChange={(order) => set("dates", order)}
                />
                <CommittedInput label="Sheet" {...text("sheet")} />
                <CommittedInput
                    label="No value"
                    placeholder="NA, -"
                    value={options.nulls?.map((one) => (/^$|[,"]/.test(one) ? JSON.stringify(one) : one)).join(", ")}
                    onChange={(nulls) => set("nulls", readList(nulls, "string"))}
                />
            </Tiles>
        </>
    );
}
