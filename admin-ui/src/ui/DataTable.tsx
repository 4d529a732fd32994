/** The console's table, which paginates both rows and columns. */

import { styled } from "@mui/material";
import { type KeyboardEvent, type ReactNode, useMemo, useState } from "react";
import { folded } from "@/values/embeddings";
import { isNumber } from "@/values/json";
import { compare } from "@/values/order";
import { abbreviate } from "@/values/format";
import { REPEATABLE } from "./actions";
import { Input } from "./controls";
import { Hint, Row } from "./layout";
import { usePage } from "./Pager";
import { THEME_COLORS } from "./theme";

export interface Column<T> {
    name: string;
    /** The sort value, which is also displayed unless `cell` is set. */
    value?: (row: T) => unknown;
    cell?: (row: T) => ReactNode;
    wraps?: boolean;
    /** The field that the server sorts by, in a table with `sorting`. */
    field?: string;
    /** Shown before its name. */
    lead?: ReactNode;
}

export interface Order {
    field: string;
    descending: boolean;
}

interface Props<T> {
    label: string;
    /** The first one is on every page of columns. */
    columns: readonly Column<T>[];
    rows: readonly T[];
    /** Required if rows can be added or removed while one has an open dialog. */
    rowKey?: (row: T) => string;
    current?: string;
    empty?: string;
    sortable?: boolean;
    /** Server-side sorting: the rows arrive sorted, and the headers request another order. */
    sorting?: { order?: Order; onChange: (order?: Order) => void };
    pageSize?: number;
    height?: number | string;
}

const COLUMNS_SHOWN = 30;
const CELL_CHARACTERS = 120;

const Frame = styled("div")({
    position: "relative",
    overflow: "auto",
    scrollPaddingTop: 40,
    border: `1px solid ${THEME_COLORS.line}`,
    borderRadius: 6,
    table: { width: "100%", borderSpacing: 0, fontSize: "0.8125rem", fontVariantNumeric: "tabular-nums" },
    "th, td": { padding: "2px 12px", height: 34, textAlign: "left", whiteSpace: "nowrap" },
    td: { borderTop: `1px solid ${THEME_COLORS.line}` },
    th: { position: "sticky", top: 0, zIndex: 1, background: THEME_COLORS.ground, fontWeight: 600 },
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
    "tbody tr:hover": { background: THEME_COLORS.ground },
    "tr[aria-current=true]": { background: THEME_COLORS.ground, boxShadow: `inset 3px 0 ${THEME_COLORS.accent}` },
});

/** Renders a cell's value. Null is styled differently from the string "null". */
export function shown(value: unknown): ReactNode {
    if (value === null) return <i style={{ color: THEME_COLORS.faint }}>null</i>;
    return abbreviate(typeof value === "object" ? folded(value, CELL_CHARACTERS) : value, CELL_CHARACTERS);
}

const CONTROLS = "a, button, input";

/** The arrow keys move between the controls in a table's cells. */
function moveFocus(event: KeyboardEvent<HTMLTableSectionElement>): void {
    const here = event.target as HTMLElement;
    const [cell, row] = [here.closest("td"), here.closest("tr")];
    // Key events also bubble up from a dialog that a cell has opened.
    if (!cell || !row || !event.currentTarget.contains(here) || event.altKey || !event.key.startsWith("Arrow")) return;
    const controls = (within?: Element) => [...(within?.querySelectorAll<HTMLElement>(CONTROLS) ?? [])];
    const step = event.key === "ArrowLeft" || event.key === "ArrowUp" ? -1 : 1;
    const below = controls(event.currentTarget.rows[row.sectionRowIndex + step]?.cells[cell.cellIndex]);
    const next =
        event.key === "ArrowUp" || event.key === "ArrowDown"
            ? (below[controls(cell).indexOf(here)] ?? below[0])
            : controls(row)[controls(row).indexOf(here) + step];
    if (!next) return;
    event.preventDefault();
    next.focus();
}

export function DataTable<T>({
    label,
    columns,
    rows,
    rowKey,
    current,
    empty = "Nothing here.",
    sortable = true,
    sorting,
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

    const signOf = (at: number, field?: string) => {
        if (!sorting) return order?.at === at ? order.sign : 0;
        if (!sorting.order || sorting.order.field !== field) return 0;
        return sorting.order.descending ? -1 : 1;
    };
    // Ascending, descending, unsorted.
    const turn = (at: number, field = "") => {
        const sign = signOf(at, field);
        if (sorting) sorting.onChange(sign < 0 ? undefined : { field, descending: sign > 0 });
        else setOrder(sign < 0 ? undefined : { at, sign: sign ? -1 : 1 });
    };
    const visible = [...columns.slice(0, 1), ...others].map((column) => ({
        ...column,
        at: columns.indexOf(column),
        cellClass: page.some((row) => isNumber(column.value?.(row))) ? "number" : column.wraps ? "wraps" : undefined,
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
                    <thead {...REPEATABLE}>
                        <tr>
                            {visible.map(({ name, value, field, lead, at, cellClass }) => {
                                const sign = signOf(at, field);
                                const heading = name.trim() ? abbreviate(name, 60) : "(no name)";
                                return (
                                    <th
                                        key={field === undefined ? at : `field ${field}`}
                                        scope="col"
                                        className={cellClass}
                                        aria-sort={sign ? (sign > 0 ? "ascending" : "descending") : undefined}
                                    >
                                        {lead}
                                        {(sorting ? field !== undefined : value && sortable) ? (
                                            <button type="button" onClick={() => turn(at, field)}>
                                                {heading}
                                                {sign !== 0 && <span aria-hidden>{sign > 0 ? " ↑" : " ↓"}</span>}
                                            </button>
                                        ) : (
                                            heading
                                        )}
                                    </th>
                                );
                            })}
                        </tr>
                    </thead>
                    <tbody onKeyDown={moveFocus}>
                        {page.map((row, place) => {
                            const key = rowKey?.(row) ?? place;
                            return (
                                <tr key={key} aria-current={key === current || undefined}>
                                    {visible.map(({ value, cell, field, at, cellClass }) => (
                                        <td key={field === undefined ? at : `field ${field}`} className={cellClass}>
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
    format: (value: number) => string,
): Column<T> {
    return {
        name,
        value,
        cell: (row) => {
            const found = value(row);
            return typeof found === "number" && format(found);
        },
    };
}
