import { shown } from "@/ui/DataTable";
import { isEmbedding } from "@/values/embeddings";
import { member } from "@/values/json";
import { isEnd, targetOf } from "@/values/references";
import { Embedding } from "./Embedding";
import { EndLink } from "./EndLink";

/** A value of a row that AQL returned: an edge's end as a link, and an embedding folded. */
export function MemberValue(props: { namespace: string; row: unknown; name: string; value: unknown }) {
    const { namespace, row, name, value } = props;
    if (isEnd(name) && typeof value === "string") return <EndLink reference={value} home={namespace} />;
    if (!isEmbedding(name, value)) return shown(value);
    const id = member(row, "_id");
    const of = typeof id === "string" ? targetOf(id, namespace) : undefined;
    return <Embedding of={of} attribute={name} dimensions={value.length} />;
}
