import { mdiPencilOutline } from "@mdi/js";
import { Link, styled } from "@mui/material";
import { useState } from "react";
import type { CollectionPath } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { Embedding } from "@/results/Embedding";
import { EndLink } from "@/results/EndLink";
import { ParentLink, referencesOf, useForeignKeys } from "@/results/ParentLink";
import { attributes } from "@/results/shapes";
import { Icon } from "@/ui/controls";
import { type Column, DataTable, type Order, shown } from "@/ui/DataTable";
import { Hint } from "@/ui/layout";
import { documentHref, useParameters, withParameters } from "@/ui/route";
import { THEME_COLORS } from "@/ui/theme";
import { abbreviate, bytes } from "@/values/format";
import { member } from "@/values/json";
import { isEnd, isUuid } from "@/values/references";
import { kindOf } from "@/values/typed";
import { type Cell, CellEditor } from "./CellEditor";
import { useDraft } from "./drafts";
import { changeView, dimensionsOf, type Item } from "./listing";

// Plain DOM elements for speed, because a page has 1,500 of them.
const TableStyles = styled("div")({
    display: "contents",
    "input[type=checkbox]": {
        width: 16,
        height: 16,
        margin: "4px 14px 4px 0",
        verticalAlign: "middle",
        accentColor: THEME_COLORS.accent,
    },
    "td a": { display: "inline-block", minWidth: 24, lineHeight: "24px" },
    "tr:has(td input:checked)": { background: THEME_COLORS.ground },
    ".editable": {
        all: "unset",
        display: "block",
        boxSizing: "border-box",
        width: "calc(100% + 12px)",
        minWidth: 24,
        height: 28,
        margin: "0 -6px",
        padding: "0 6px",
        borderRadius: 4,
        cursor: "text",
        "&:hover": { boxShadow: `inset 0 0 0 1px ${THEME_COLORS.faint}` },
        "&:focus-visible": { outline: `2px solid ${THEME_COLORS.accent}`, outlineOffset: -2 },
    },
    ".editable.icon": {
        display: "inline-grid",
        placeItems: "center",
        width: 28,
        margin: 0,
        padding: 0,
        verticalAlign: "middle",
        cursor: "pointer",
        color: THEME_COLORS.faint,
        svg: { fontSize: 16 },
    },
});

function KeyLink({ place, name: key }: { place: CollectionPath; name: string }) {
    const draft = useDraft({ ...place, key });
    const link = withParameters(documentHref(place.namespace, place.collection, key), useParameters());
    return (
        <>
            <Link href={link} title={key}>
                {abbreviate(key, isUuid(key) ? 8 : 40)}
            </Link>
            {draft && <Hint> (edited)</Hint>}
        </>
    );
}

interface Props {
    place: CollectionPath;
    items: Item[];
    current?: string;
    empty: string;
    order?: Order;
    selected: ReadonlySet<string>;
    onSelect: (keys: ReadonlySet<string>) => void;
}

export function DocumentTable({ place, items, current, empty, order, selected, onSelect }: Props) {
    const [edited, edit] = useState<Cell>();
    const [anchor, setAnchor] = useState<string>();
    const writes = useRights().edit(place.namespace);
    const foreignKeys = useForeignKeys(place);
    const keys = items.map(({ key }) => key);
    const chosen = keys.filter((key) => selected.has(key)).length;

    /** With Shift, also all rows up to the one that was toggled before. */
    function toggle(key: string, extend: boolean) {
        const ends = [keys.indexOf(key), keys.indexOf(extend && anchor && keys.includes(anchor) ? anchor : key)];
        const range = keys.slice(Math.min(...ends), Math.max(...ends) + 1);
        onSelect(
            new Set(selected.has(key) ? [...selected].filter((one) => !range.includes(one)) : [...selected, ...range]),
        );
        setAnchor(key);
    }

    const keyColumn: Column<Item> = {
        name: "Key",
        field: "_key",
        lead: (
            <input
                type="checkbox"
                aria-label="Select all on this page"
                checked={chosen === keys.length}
                ref={(box) => {
                    if (box) box.indeterminate = chosen > 0 && chosen < keys.length;
                }}
                onChange={({ target }) => onSelect(new Set(target.checked ? keys : []))}
            />
        ),
        cell: ({ key }) => (
            <>
                <input
                    type="checkbox"
                    aria-label={`Select ${key}`}
                    tabIndex={-1}
                    checked={selected.has(key)}
                    onChange={({ nativeEvent }) =>
                        toggle(key, nativeEvent instanceof MouseEvent && nativeEvent.shiftKey)
                    }
                />
                <KeyLink place={place} name={key} />
            </>
        ),
    };

    function memberCell(item: Item, name: string) {
        const [value, size, dimensions] = [member(item.doc, name), member(item.cut, name), dimensionsOf(item, name)];
        const address = { ...place, key: item.key };
        if (dimensions) return <Embedding of={address} attribute={name} dimensions={dimensions} />;
        if (isEnd(name) && typeof value === "string")
            return <EndLink reference={value} home={place.namespace} tabIndex={-1} />;
        const content =
            typeof size === "number" ? (
                <>
                    {abbreviate(value, 40)} <Hint>({bytes(size)})</Hint>
                </>
            ) : (
                shown(value)
            );
        // A shortened value would lead to another document.
        const usable = foreignKeys.filter(
            ({ fields }) => fields.includes(name) && !fields.some((field) => member(item.cut, field)),
        );
        const [reference] = referencesOf(item.doc, usable);
        const link = reference && (
            <ParentLink namespace={place.namespace} reference={reference} tabIndex={-1}>
                {content}
            </ParentLink>
        );
        if (!writes) return link ?? content;
        const usual = () =>
            kindOf(items.map(({ doc }) => member(doc, name)).find((one) => one !== undefined && one !== null));
        return (
            <>
                {link}
                <button
                    type="button"
                    className={link ? "editable icon" : "editable"}
                    title={`Edit ${name}`}
                    aria-haspopup="dialog"
                    tabIndex={-1}
                    onClick={({ currentTarget }) => edit({ address, name, usual: usual(), anchor: currentTarget })}
                >
                    {link ? <Icon path={mdiPencilOutline} /> : content}
                </button>
            </>
        );
    }

    const names = attributes(items.flatMap(({ doc, cut }) => [doc, cut])).map(({ name }) => name);
    // A sorted column stays, even if no document of this page has it: its header undoes the sorting.
    if (order && order.field !== "_key" && !names.includes(order.field)) names.unshift(order.field);
    const columns = names
        .toSorted((a, b) => Number(isEnd(b)) - Number(isEnd(a)))
        .map((name): Column<Item> => ({
            name,
            // An end is shown by its name, and the server would sort it by its URN.
            field: isEnd(name) ? undefined : name,
            value: ({ doc }) => member(doc, name),
            cell: (item) => memberCell(item, name),
        }));
    const sort = (wanted?: Order) =>
        changeView({
            sort: wanted && !wanted.descending ? [wanted.field] : [],
            "sort-desc": wanted?.descending ? [wanted.field] : [],
        });
    return (
        <TableStyles>
            <DataTable
                label="Documents"
                columns={[keyColumn, ...columns]}
                rows={items}
                rowKey={({ key }) => key}
                current={current}
                sorting={{ order, onChange: sort }}
                height="max(300px, 100vh - 405px)"
                empty={empty}
            />
            {edited && <CellEditor cell={edited} onClose={() => edit(undefined)} />}
        </TableStyles>
    );
}
