/** A folded embedding, and the search for its nearest neighbors. */

import { Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { type Api, call } from "@/api/call";
import { storedEmbedding } from "@/api/embeddings";
import { Choice } from "@/ui/controls";
import { type Column, DataTable, figures } from "@/ui/DataTable";
import { type Closable, DialogButton, Sheet } from "@/ui/dialogs";
import { Hint, Row } from "@/ui/layout";
import { RemoteData } from "@/ui/RemoteData";
import { documentHref } from "@/ui/route";
import { vectorLabel } from "@/values/embeddings";
import { abbreviate } from "@/values/format";
import { isUuid, type Target } from "@/values/references";
import { attributes } from "./shapes";

type Match = Api["VectorMatch"];

const METRICS = [
    ["cosine", "cosine similarity"],
    ["dot", "dot product"],
    ["l2", "Euclidean distance"],
] as const;

const SCORES = {
    cosine: "The score is the cosine: 1 for the same direction.",
    dot: "The score is the dot product.",
    l2: "The score is 1 / (1 + distance): 1 for equal vectors, and less for farther ones.",
};

const keyOf = ({ key, uuid }: Match) => key ?? uuid;

async function similar(of: Target, attribute: string, metric: Api["VectorMetric"], k: number, signal: AbortSignal) {
    const { namespace, collection } = of;
    const { own, embedding } = await storedEmbedding(of, attribute, signal);
    const body = { namespace, collection, attribute, embedding, metric, k: k + 1 };
    // The first search of a collection builds its index.
    const { results } = await call("post", "/vector/search", { body, signal, deadlineMs: 120_000 });
    return results.filter((match) => keyOf(match) !== own).slice(0, k);
}

function Similar({ of, attribute, onClose }: Closable & { of: Target; attribute: string }) {
    const [metric, setMetric] = useState<Api["VectorMetric"]>("cosine");
    const [k, setK] = useState("10");
    const query = useQuery({
        queryKey: ["similar", of, attribute, metric, k],
        queryFn: ({ signal }) => similar(of, attribute, metric, Number(k), signal),
    });
    const columnsOf = (matches: Match[]): Column<Match>[] => [
        {
            name: "Key",
            cell: (match) => (
                <Link href={documentHref(of.namespace, of.collection, keyOf(match))} onClick={onClose}>
                    {abbreviate(keyOf(match), isUuid(keyOf(match)) ? 8 : 40)}
                </Link>
            ),
        },
        figures<Match>(
            "Score",
            ({ score }) => score,
            (score) => score.toFixed(4),
        ),
        ...attributes(matches.map(({ doc }) => doc))
            .filter(({ name }) => !["_key", "_id", "_rev"].includes(name))
            .map(({ name, value }) => ({ name, value: ({ doc }: Match) => value(doc) })),
    ];
    return (
        <Sheet title={`Similar to ${of.key}`} width="md" onClose={onClose}>
            <Row sx={{ rowGap: 2 }}>
                <Choice label="Metric" value={metric} options={METRICS} onChange={setMetric} />
                <Choice label="Results" value={k} options={["10", "25", "100"]} onChange={setK} />
                <Hint>
                    By <code>{attribute}</code> in {of.collection}, the nearest first. {SCORES[metric]}
                </Hint>
            </Row>
            <RemoteData query={query}>
                {(matches) => (
                    <DataTable
                        label="Similar documents"
                        columns={columnsOf(matches)}
                        rows={matches}
                        empty="No other document has such an embedding."
                    />
                )}
            </RemoteData>
        </Sheet>
    );
}

interface Props {
    /** The document that contains the embedding, if known. */
    of?: Target;
    attribute: string;
    dimensions: number;
}

export function Embedding({ of, attribute, dimensions }: Props) {
    return (
        <>
            <Hint>
                <code>{vectorLabel(dimensions)}</code>
            </Hint>{" "}
            {of && (
                <DialogButton
                    reads
                    sx={{ py: 0, minHeight: 24, verticalAlign: "baseline" }}
                    dialog={(close) => <Similar of={of} attribute={attribute} onClose={close} />}
                >
                    Find similar
                </DialogButton>
            )}
        </>
    );
}
