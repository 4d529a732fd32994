/** The preview, ambiguities and progress of an import. */

import { Alert, Button, NativeSelect } from "@mui/material";
import type { Api } from "@/api/call";
import { useAction } from "@/ui/actions";
import { type Column, DataTable } from "@/ui/DataTable";
import { downloadJson } from "@/ui/download";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { indented, member, stringify } from "@/values/json";
import { count, counted } from "@/values/format";
import { allRejects, withOption } from "./job";
import type { SettingsProps } from "./settings";

const TYPES = ["text", "number", "fraction", "boolean", "date", "json"];
const REJECTED: Column<Api["RejectedRow"]>[] = [
    { name: "Row", value: ({ row }) => row },
    { name: "Reason", wraps: true, cell: ({ reason }) => reason },
    { name: "Content", wraps: true, value: ({ record }) => record },
];

function labelOf({ option, value, meaning }: Api["ImportChoice"]): string {
    if (option === "decimal") return `${meaning}, with a decimal ${value === "." ? "point" : "comma"}`;
    if (option === "dates") return `${meaning} (${String(value).replace("-", " ")})`;
    return option === "sheet" ? `the sheet ${String(value)}` : meaning;
}

export function Ambiguities({
    questions,
    onAnswer,
}: {
    questions: Api["ImportQuestion"][];
    onAnswer: (choice: Api["ImportChoice"]) => void;
}) {
    return questions.map(({ text, choices }) => (
        <Alert key={text} severity="info">
            {text}
            <Row sx={{ mt: 1 }}>
                {choices.map((choice, at) => (
                    <Button key={at} variant="outlined" onClick={() => onAnswer(choice)}>
                        {labelOf(choice)}
                    </Button>
                ))}
            </Row>
        </Alert>
    ));
}

export function Preview({
    preview,
    current,
    options: { types = {} },
    set,
}: SettingsProps & { preview: Api["ImportPreview"]; current: boolean }) {
    const columns: Column<Api["ImportColumn"]>[] = [
        { name: "Member", value: ({ name }) => name },
        {
            name: "Type",
            cell: ({ name, type }) => (
                <NativeSelect
                    sx={{ minWidth: 104 }}
                    inputProps={{ "aria-label": `Type of ${name}` }}
                    value={member(types, name) ?? ""}
                    onChange={({ target }) => set("types", withOption(types, name, target.value))}
                >
                    <option value="">{member(types, name) ? "(find out)" : type}</option>
                    {TYPES.map((one) => (
                        <option key={one} value={one}>
                            as {one}
                        </option>
                    ))}
                </NativeSelect>
            ),
        },
        {
            name: "Examples",
            wraps: true,
            cell: ({ examples, notes }) => (
                <>
                    {examples
                        .map(({ written, stored }) => (written === stored ? stored : `${written} → ${stored}`))
                        .join(" · ")}{" "}
                    <Hint>{notes.join(" ")}</Hint>
                </>
            ),
        },
    ];
    return (
        <>
            <span role="status">
                {current ? `${preview.about}, ${counted(preview.rows, "row")}` : "The last preview:"}
            </span>
            {preview.notes.map((note) => (
                <Hint key={note}>{note}</Hint>
            ))}
            <DataTable label="Preview" columns={columns} rows={preview.columns} sortable={false} />
            {preview.faulty > 0 && (
                <>
                    <Alert severity="warning">{counted(preview.faulty, "row")} will be rejected.</Alert>
                    <DataTable label="Faulty rows" columns={REJECTED} rows={preview.faulty_rows} />
                </>
            )}
        </>
    );
}

export function sumsOf({ written, unchanged, skipped, rejected }: Api["ImportProgress"]): string {
    return [
        `${counted(written, "row")} written`,
        unchanged && `${count(unchanged)} there already`,
        skipped && `${count(skipped)} left out`,
        rejected && `${count(rejected)} rejected`,
    ]
        .filter(Boolean)
        .join(", ");
}

export function Progress({
    importId,
    progress,
    done,
}: {
    importId: string;
    progress: Api["ImportProgress"];
    done: boolean;
}) {
    const { rejected, rejected_rows, notes } = progress;
    const rejects = useAction({
        mutationFn: async () => downloadJson(indented(stringify(await allRejects(importId))), "rejected.json"),
    });
    const sums = sumsOf(progress);
    return (
        <>
            {done ? (
                <Alert severity={rejected ? "warning" : "success"}>Done: {sums}.</Alert>
            ) : (
                <span>{sums} so far.</span>
            )}
            {notes.map((note) => (
                <Hint key={note}>{note}</Hint>
            ))}
            {rejected > 0 && (
                <>
                    <DataTable label="Rejected rows" columns={REJECTED} rows={rejected_rows} />
                    <Row>
                        <Button loading={rejects.isPending} onClick={() => rejects.mutate()}>
                            Download the rejected rows
                        </Button>
                    </Row>
                    <ErrorAlert error={rejects.error} />
                </>
            )}
        </>
    );
}
