/** Links from the values of a foreign key to the parent document. */

import { Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { batched } from "@/api/batched";
import type { Api } from "@/api/call";
import { type CollectionPath, schemaQuery } from "@/api/catalog";
import { rowsOf } from "@/api/rows";
import { documentHref } from "@/ui/route";
import { member, stringify } from "@/values/json";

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

export function ParentLink({ namespace, reference: { collection, values }, ...link }: Props) {
    const { data: key, error } = useQuery({
        queryKey: ["row key", stringify(values)],
        queryFn: () => rowKey(namespace, values),
        staleTime: "static",
    });
    if (!key) return <span title={error?.message}>{link.children}</span>;
    return <Link href={documentHref(namespace, collection, key)} title={`Open in ${collection}`} {...link} />;
}
