import { Box, Link } from "@mui/material";
import { useMemo, useState } from "react";
import { type Column, DataTable } from "@/ui/DataTable";
import { count } from "@/values/format";
import type { Result } from "@/workspace/runs";
import { MemberValue } from "./MemberValue";
import { useRowReferences } from "./ParentLink";
import { attributes } from "./shapes";
import { ValueSheet } from "./ValueSheet";

export function TableView({
    result: {
        rows,
        columns: declared,
        hasMore,
        submitted: { namespace },
    },
}: {
    result: Pick<Result, "rows" | "columns" | "hasMore"> & { submitted: { namespace: string } };
}) {
    const [opened, open] = useState<number>();
    const places = useMemo(() => [...rows.keys()], [rows]);
    const referenceOf = useRowReferences(namespace, rows);
    const columns = useMemo(
        (): Column<number>[] => [
            {
                name: "Row",
                cell: (at) => (
                    <Link
                        component="button"
                        aria-label={`Show row ${count(at + 1)}`}
                        style={{ minWidth: 24, minHeight: 24 }}
                        onClick={() => open(at)}
                    >
                        {count(at + 1)}
                    </Link>
                ),
            },
            ...attributes(rows, declared).map(({ name, value }) => ({
                name,
                value: (at: number) => value(rows[at]),
                cell: (at: number) => (
                    <MemberValue
                        namespace={namespace}
                        row={rows[at]}
                        name={name}
                        value={value(rows[at])}
                        reference={referenceOf(rows[at], name)}
                    />
                ),
            })),
        ],
        [rows, declared, namespace, referenceOf],
    );
    return (
        <Box sx={{ display: "contents", "th:first-of-type": { width: 64 } }}>
            {/* Sorting a partial result would present its maximum as the overall maximum. */}
            <DataTable
                label="Rows"
                columns={columns}
                rows={places}
                sortable={!hasMore}
                height="max(240px, 100vh - 490px)"
            />
            {opened !== undefined && (
                <ValueSheet title={`Row ${count(opened + 1)}`} value={rows[opened]} onClose={() => open(undefined)} />
            )}
        </Box>
    );
}
