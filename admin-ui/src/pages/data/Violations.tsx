/** The stored documents that violate a schema or a graph, with a row for each violated rule. */

import { Link } from "@mui/material";
import type { Api } from "@/api/call";
import { type Column, DataTable } from "@/ui/DataTable";
import { Hint } from "@/ui/layout";
import { documentHref } from "@/ui/route";
import { counted } from "@/values/format";

type Row = Api["Violation"] & { collection: string; key: string };

interface Props {
    label: string;
    namespace: string;
    status: Pick<Api["Graph"], "violations" | "violating_documents">;
    /** Whether to name each document's collection, as a graph has several. */
    qualified?: boolean;
}

/** A JSON pointer as the path that queries and indexes use. */
function fieldOf({ pointer, column }: Row): string {
    const names = pointer.split("/").slice(1);
    return names.map((name) => name.replaceAll("~1", "/").replaceAll("~0", "~")).join(".") || column;
}

export function Violations({ label, namespace, status, qualified }: Props) {
    const { violations: total = 0, violating_documents: documents = [] } = status;
    const rows = documents.flatMap(({ violations, ...document }) => violations.map((one) => ({ ...document, ...one })));
    const columns: Column<Row>[] = [
        {
            name: "Key",
            cell: ({ collection, key }) => (
                <Link href={documentHref(namespace, collection, key)}>{qualified ? `${collection}/${key}` : key}</Link>
            ),
        },
        { name: "Field", value: (row) => fieldOf(row) || "the document" },
        { name: "Rule", value: ({ rule }) => rule },
        { name: "Problem", wraps: true, cell: ({ message }) => message },
    ];
    return (
        <>
            <DataTable label={label} columns={columns} rows={rows} height={320} empty="They are being checked again." />
            {rows.length > 0 && documents.length < total && (
                <Hint>This shows {counted(documents.length, "document")} of them.</Hint>
            )}
        </>
    );
}
