/** Links from the values of a foreign key to the parent document. */

import { Link } from "@mui/material";
import { useQueries, useQuery } from "@tanstack/react-query";
import { type ReactNode, useCallback, useMemo } from "react";
import { batched } from "@/api/batched";
import type { Api } from "@/api/call";
import { type CollectionPath, collectionsQuery, schemaQuery } from "@/api/catalog";
import { rowsOf } from "@/api/rows";
import { documentHref } from "@/ui/route";
import { member, stringify } from "@/values/json";
import { sourceOf } from "@/values/references";
import { labelsQuery } from "./labels";

export interface Reference {
    collection: string;
    fields: string[];
    values: unknown[];
}

// The server derives the key, because it escapes compound keys and hashes values that are not valid names.
const rowKey = batched((namespace, rows: unknown[][]) =>
    rowsOf<string | null>(namespace, { query: 'FOR row IN @rows RETURN APPLY("ROW_KEY", row)', params: { rows } }),
);

const isKeyValue = (value: unknown) =>
    typeof value === "string" || typeof value === "bigint" || Number.isInteger(value);

export function useForeignKeys(place: CollectionPath): Api["ForeignKey"][] {
    return useQuery(schemaQuery(place)).data?.foreign_keys ?? [];
}

const foreignKeysOf = (schemas: { data?: Api["CollectionSchema"] | null }[]) =>
    schemas.map(({ data }) => data?.foreign_keys ?? []);

/** Returns a function that finds the reference in an attribute of a result row, whose `_id` names its collection. */
export function useRowReferences(namespace: string, rows: readonly unknown[] | undefined) {
    const { data: collections } = useQuery(collectionsQuery(namespace));
    const children = useMemo(() => {
        const sources = new Set(rows?.map((row) => collectionOf(row, namespace)));
        const referrers = collections?.flatMap((one) => one.referenced_by ?? []);
        return [...new Set(referrers?.map((one) => one.collection))].filter((one) => sources.has(one));
    }, [collections, rows, namespace]);
    const foreignKeys = useQueries({
        queries: children.map((collection) => schemaQuery({ namespace, collection })),
        combine: foreignKeysOf,
    });
    return useCallback(
        (row: unknown, name: string): Reference | undefined => {
            const keys = foreignKeys[children.indexOf(collectionOf(row, namespace) ?? "")] ?? [];
            const own = keys.filter(({ fields }) => fields.includes(name));
            return referencesOf(row, own)[0];
        },
        [children, foreignKeys, namespace],
    );
}

function collectionOf(row: unknown, home: string): string | undefined {
    const source = sourceOf(row, home);
    return source?.namespace === home ? source.collection : undefined;
}

/** The references of a document. A foreign key with a null or missing field refers to nothing. */
export function referencesOf(document: unknown, keys: Api["ForeignKey"][]): Reference[] {
    return keys
        .map(({ references, fields }) => ({
            collection: references,
            fields,
            values: fields.map((path) =>
                path.split(".").reduce<unknown>((value, name) => member(value, name), document),
            ),
        }))
        .filter(({ values }) => values.every(isKeyValue));
}

interface Props {
    namespace: string;
    reference: Reference;
    tabIndex?: number;
    children: ReactNode;
}

/** Plain text if there is no such parent, as when a query has replaced the value. */
export function ParentLink({ namespace, reference: { collection, values }, ...link }: Props) {
    const { data: key, error } = useQuery({
        queryKey: ["row key", stringify(values)],
        queryFn: () => rowKey(namespace, values),
        staleTime: "static",
    });
    const parent = useQuery({ ...labelsQuery(namespace, `${collection}/${key ?? ""}`), enabled: Boolean(key) });
    if (!key || !parent.data) return <span title={(error ?? parent.error)?.message}>{link.children}</span>;
    return <Link href={documentHref(namespace, collection, key)} title={`Open in ${collection}`} {...link} />;
}
