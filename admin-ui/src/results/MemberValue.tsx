import { shown } from "@/ui/DataTable";
import { isEmbedding } from "@/values/embeddings";
import { isEnd, sourceOf } from "@/values/references";
import { Embedding } from "./Embedding";
import { EndLink } from "./EndLink";
import { ParentLink, type Reference } from "./ParentLink";

interface Props {
    namespace: string;
    row: unknown;
    name: string;
    value: unknown;
    /** If the value is part of a foreign key. */
    reference?: Reference;
}

/** A value of a row that a query returned: an edge's end or a foreign key as a link, and an embedding folded. */
export function MemberValue({ namespace, row, name, value, reference }: Props) {
    if (isEnd(name) && typeof value === "string") return <EndLink reference={value} home={namespace} />;
    if (reference)
        return (
            <ParentLink namespace={namespace} reference={reference}>
                {shown(value)}
            </ParentLink>
        );
    if (!isEmbedding(name, value)) return shown(value);
    return <Embedding of={sourceOf(row, namespace)} attribute={name} dimensions={value.length} />;
}
