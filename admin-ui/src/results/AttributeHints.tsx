import { Alert } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { collectionsQuery, fieldsQuery, type CollectionPath } from "@/api/catalog";
import type { QueryDraft } from "@/languages/draft";
import { attributesRead } from "@/aql/scope";
import { missingAttribute } from "@/values/spelling";

const HINTS_MAX = 3;

function Hints({ place, names }: { place: CollectionPath; names: string[] }) {
    const sampled = useQuery(fieldsQuery(place)).data?.fields.map(({ path }) => path) ?? [];
    const hints = names.flatMap((name) => missingAttribute(name, sampled, place.collection) ?? []);
    return hints.slice(0, HINTS_MAX).map((hint) => (
        <Alert key={hint} severity="info" role="note" sx={{ py: 0 }}>
            {hint}
        </Alert>
    ));
}

/** Points out attributes that a query may have misspelled, since AQL reads a missing one as null. */
export function AttributeHints({ submitted: { namespace, query } }: { submitted: QueryDraft }) {
    const { data: collections = [] } = useQuery(collectionsQuery(namespace));
    const read = useMemo(() => attributesRead(query), [query]);
    return collections
        .filter(({ name }) => read.has(name))
        .map(({ name }) => (
            <Hints key={name} place={{ namespace, collection: name }} names={[...(read.get(name) ?? [])]} />
        ));
}
