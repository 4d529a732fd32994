/** The console's table, which paginates both rows and columns. */

import { styled } from "@mui/material";
import { type ReactNode, useMemo, useState } from "react";
import { isNumber } from "@/values/json";
import { compare } from "@/values/order";
import { abbreviate } from "@/values/format";
import { Input } from "./controls";
import { Hint, Row } from "./layout";
import { usePage } from "./Pager";
import { INK } from "./theme";

export interface Column<T> {
    name: string;
    /** What it is sorted by, and shown unless there is a `cell`. */
    value?: (row: T) => unknown;
    cell?: (row: T) => ReactNode;
    wraps?: boolean;
}

interface Props<T> {
    label: string;
    /** The first one is on every page of columns. */
    columns: readonly Column<T>[];
    rows: readonly T[];
    /** Needed where rows come and go and have dialogs, which must stay with their row. */
    rowKey?: (row: T) => string;
    current?: string;
    empty?: string;
    sortable?: boolean;
    pageSize?: number;
    height?: number | string;
}

const COLUMNS_SHOWN = 30;

const Frame = styled("div")({
    position: "relative",
    overflow: "auto",
    scrollPaddingTop: 40,
    border: `1px solid ${INK.line}`,
    borderRadius: 6,
    table: { width: "100%", borderSpacing: 0, fontSize: "0.8125rem", fontVariantNumeric: "tabular-nums" },
    "th, td": { padding: "2px 12px", height: 34, textAlign: "left", whiteSpace: "nowrap" },
    td: { borderTop: `1px solid ${INK.line}` },
    th: { position: "sticky", top: 0, zIndex: 1, background: INK.ground, fontWeight: 600 },
    "th button": {
        border: 0,
        padding: 0,
        minWidth: 24,
        minHeight: 24,
        background: "none",
        font: "inherit",
        color: "inherit",
        textAlign: "inherit",
        cursor: "pointer",
    },
    ".number": { textAlign: "right" },
    "td.wraps": { whiteSpace: "normal", overflowWrap: "anywhere", minWidth: 180, paddingBlock: 6 },
    "tbody tr:hover": { background: INK.ground },
    "tr[aria-current=true]": { background: INK.ground, boxShadow: `inset 3px 0 ${INK.accent}` },
});

/** A value in a cell. Null looks unlike the text "null". */
export function shown(value: unknown): ReactNode {
    return value === null ? <i style={{ color: INK.faint }}>null</i> : abbreviate(value);
}

export function DataTable<T>({
    label,
    columns,
    rows,
    rowKey,
    current,
    empty = "Nothing here.",
    sortable = true,
    pageSize = 100,
    height = "65vh",
}: Props<T>) {
    const [order, setOrder] = useState<{ at: number; sign: number }>();
    const [search, setSearch] = useState("");
    const sorted = useMemo(() => {
        const value = order && columns[order.at]?.value;
        return value ? rows.toSorted((a, b) => order.sign * compare(value(a), value(b))) : rows;
    }, [rows, columns, order]);
    const [page, rowPager] = usePage(sorted, pageSize, "rows");
    const wide = columns.length > COLUMNS_SHOWN + 1;
    const matching = columns.slice(1).filter(({ name }) => !wide || name.toLowerCase().includes(search.toLowerCase()));
    const [others, columnPager] = usePage(matching, COLUMNS_SHOWN, "columns");
    if (rows.length === 0) return <Hint>{empty}</Hint>;

    const visible = [...columns.slice(0, 1), ...others].map((column) => ({
        ...column,
        at: columns.indexOf(column),
        look: page.some((row) => isNumber(column.value?.(row))) ? "number" : column.wraps ? "wraps" : undefined,
    }));
    return (
        <>
            {wide && (
                <Row sx={{ justifyContent: "space-between" }}>
                    <Input label="Find a column" value={search} onChange={setSearch} />
                    {columnPager}
                </Row>
            )}
            <Frame tabIndex={0} role="group" aria-label={label} style={{ maxHeight: height }}>
                <table aria-label={label}>
                    <thead>
                        <tr>
                            {visible.map(({ name, value, at, look }) => {
                                const sign = order?.at === at ? order.sign : 0;
                                const words = name.trim() ? abbreviate(name, 60) : "(no name)";
                                return (
                                    <th
                                        key={at}
                                        scope="col"
                                        className={look}
                                        aria-sort={sign ? (sign > 0 ? "ascending" : "descending") : undefined}
                                    >
                                        {value && sortable ? (
                                            <button
                                                type="button"
                                                onClick={() =>
                                                    setOrder(sign < 0 ? undefined : { at, sign: sign ? -1 : 1 })
                                                }
                                            >
                                                {words}
                                                {sign !== 0 && <span aria-hidden>{sign > 0 ? " ↑" : " ↓"}</span>}
                                            </button>
                                        ) : (
                                            words
                                        )}
                                    </th>
                                );
                            })}
                        </tr>
                    </thead>
                    <tbody>
                        {page.map((row, place) => {
                            const key = rowKey?.(row) ?? place;
                            return (
                                <tr key={key} aria-current={key === current || undefined}>
                                    {visible.map(({ value, cell, at, look }) => (
                                        <td key={at} className={look}>
                                            {cell ? cell(row) : shown(value?.(row))}
                                        </td>
                                    ))}
                                </tr>
                            );
                        })}
                    </tbody>
                </table>
            </Frame>
            {rowPager}
        </>
    );
}

/** A numeric column: sorted as numbers, formatted, and empty for missing values. */
export function figures<T>(
    name: string,
    value: (row: T) => number | null | undefined,
    words: (value: number) => string,
): Column<T> {
    return {
        name,
        value,
        cell: (row) => {
            const found = value(row);
            return typeof found === "number" && words(found);
        },
    };
}
