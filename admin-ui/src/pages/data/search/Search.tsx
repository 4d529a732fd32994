import { Alert, Box, Button, Chip, LinearProgress, Stack } from "@mui/material";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { call } from "@/api/call";
import { type CollectionPath, fieldsQuery, indexesQuery } from "@/api/catalog";
import { storedEmbedding } from "@/api/embeddings";
import { typedParameters } from "@/aql/text";
import { Input } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row, WithAside } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { Panel } from "@/ui/Panel";
import { RemoteData } from "@/ui/RemoteData";
import { setParameters, useParameters } from "@/ui/route";
import { abbreviate, count, counted } from "@/values/format";
import { member, stringify } from "@/values/json";
import { run } from "@/workspace/runs";
import { openTab } from "@/workspace/tabs";
import { Arrangement } from "./Arrangement";
import { Facet, type FacetCount } from "./Facet";
import { Hit } from "./Hit";
import {
    defaultFields,
    displayed,
    facetFields,
    PAGE,
    type Refinement,
    requestOf,
    type SearchState,
    serializeRefinement,
    stateOf,
    textFields,
    vectorField,
} from "./request";

const DEBOUNCE_MS = 200;

/** Puts its text into the address when the typing pauses. */
function SearchBox({ text }: { text: string }) {
    const [typed, setTyped] = useState(text);
    const [sent, setSent] = useState(text);
    const [seen, setSeen] = useState(text);
    if (seen !== text) {
        setSeen(text);
        // Another text than the one sent comes from a link, or from the browser's history.
        if (text !== sent) {
            setTyped(text);
            setSent(text);
        }
    }
    useEffect(() => {
        if (typed === sent) return undefined;
        const timer = setTimeout(() => {
            setSent(typed);
            setParameters({ q: typed ? [typed] : [], page: [] }, "replace");
        }, DEBOUNCE_MS);
        return () => clearTimeout(timer);
    }, [typed, sent]);
    return (
        <Input
            type="search"
            label="Search text"
            placeholder='words, "a phrase", -excluded'
            sx={{ flex: "2 1 240px" }}
            value={typed}
            onChange={setTyped}
        />
    );
}

/** The members of a request that rank by the embedding of a stored document. */
async function similarity(
    place: CollectionPath,
    { like, least }: SearchState,
    attribute: string | undefined,
    signal: AbortSignal,
) {
    if (!like) return {};
    if (attribute === undefined) throw new Error("None of the sampled documents has an embedding.");
    const { embedding } = await storedEmbedding({ ...place, key: like }, attribute, signal);
    return { vector: embedding, vector_field: attribute, min_similarity: least ? Number(least) : undefined };
}

/** The name of the score, and what it means. */
function measureOf({ text, like }: SearchState): [string, string] {
    if (!text.trim())
        return ["Similarity", like && "Similarity is the cosine of the embeddings: 1 for the same direction."];
    return like
        ? ["Score", "The score combines words and similarity; those of all candidates add up to at most 1."]
        : ["Score", "The score is BM25, plus large bonuses for having all words, spelled right and side by side."];
}

function Results({
    place,
    state,
    vectors,
}: {
    place: CollectionPath;
    state: SearchState;
    vectors: string | undefined;
}) {
    const { refinements, like, least, group, page } = state;
    const body = { ...place, ...requestOf(state) };
    // A new key aborts the previous request, so a late response never replaces a newer one.
    const search = useQuery({
        queryKey: ["search", stringify(body), like, least, vectors],
        queryFn: async ({ signal }) => {
            const near = await similarity(place, state, vectors, signal);
            return call("post", "/documents/search", { body: { ...body, ...near }, signal, deadlineMs: null });
        },
        placeholderData: keepPreviousData,
        gcTime: 60_000,
    });
    const waits = search.isPlaceholderData;
    const chosen = refinements.map(serializeRefinement);
    const isChosen = (refinement: Refinement) => chosen.includes(serializeRefinement(refinement));
    const toggle = (refinement: Refinement) => {
        const own = serializeRefinement(refinement);
        setParameters({ is: isChosen(refinement) ? chosen.filter((one) => one !== own) : [...chosen, own], page: [] });
    };
    const turn = (to: number) => setParameters({ page: to > 1 ? [String(to)] : [] });
    const liken = (key?: string) => setParameters({ like: key ? [key] : [], ...(!key && { least: [] }), page: [] });
    const [measure, meaning] = measureOf(state);
    const found = search.data;
    const pages = Math.max(Math.ceil((found?.total ?? 0) / PAGE), 1);
    function openAsQuery() {
        if (!found || waits) return;
        const draft = { namespace: place.namespace, query: found.aql, typed: typedParameters(found.bind_vars) };
        void run(openTab({ ...draft, title: place.collection }));
    }
    return (
        <>
            <Row>
                {refinements.map((refinement, at) => {
                    const words = `${refinement[0]} is ${abbreviate(stringify(refinement[1]), 60)}`;
                    return (
                        <Chip
                            key={at}
                            color="primary"
                            label={words}
                            aria-label={`Remove the filter ${words}`}
                            onClick={() => toggle(refinement)}
                            onDelete={() => toggle(refinement)}
                        />
                    );
                })}
                {like && (
                    <Chip
                        color="primary"
                        label={`similar to ${abbreviate(like, 60)}`}
                        aria-label={`Stop ranking by similarity to ${like}`}
                        onClick={() => liken()}
                        onDelete={() => liken()}
                    />
                )}
                <Hint role="status" sx={{ mr: "auto" }}>
                    {found &&
                        (group
                            ? counted(found.total, "group matches", "groups match")
                            : counted(found.total, "document matches", "documents match"))}
                </Hint>
                <Button disabled={!found} onClick={openAsQuery}>
                    Open as AQL
                </Button>
            </Row>
            <Stack spacing={1.5} aria-busy={waits} sx={{ position: "relative" }}>
                {waits && <LinearProgress aria-label="Loading" sx={{ position: "absolute", inset: "-6px 0 auto" }} />}
                <RemoteData query={search}>
                    {({ hits, facets = {}, facets_omitted: omitted, warnings }) => (
                        <>
                            {warnings.map(({ message }, at) => (
                                <Alert key={at} severity="warning" role="note" sx={{ py: 0 }}>
                                    {message}
                                </Alert>
                            ))}
                            <WithAside>
                                <Box component="ol" aria-label="Results" sx={{ listStyle: "none", m: 0, p: 0 }}>
                                    {hits.map((hit) => (
                                        <Hit
                                            key={String(hit.document._key)}
                                            place={place}
                                            hit={hit}
                                            fields={displayed(state)}
                                            measure={measure}
                                            onSimilar={vectors === undefined ? undefined : liken}
                                        />
                                    ))}
                                </Box>
                                {Object.keys(facets).length > 0 && (
                                    <Stack spacing={1.5}>
                                        {Object.entries(facets).map(([path, counts]) => (
                                            <Facet
                                                key={path}
                                                path={path}
                                                counts={counts as FacetCount[]}
                                                omitted={Number(member(omitted, path) ?? 0)}
                                                isChosen={isChosen}
                                                onToggle={toggle}
                                            />
                                        ))}
                                    </Stack>
                                )}
                            </WithAside>
                            {hits.length > 0 && meaning && <Hint>{meaning}</Hint>}
                        </>
                    )}
                </RemoteData>
            </Stack>
            {(page > 1 || pages > 1) && (
                <Row sx={{ justifyContent: "end" }}>
                    <Hint aria-live="polite">
                        Page {count(page)}
                        {found && ` of ${count(pages)}`}
                    </Hint>
                    <Button disabled={page === 1} onClick={() => turn(Math.min(page - 1, pages))}>
                        Previous page
                    </Button>
                    <Button disabled={page >= pages} onClick={() => turn(page + 1)}>
                        Next page
                    </Button>
                </Row>
            )}
        </>
    );
}

function stateOrError(parameters: URLSearchParams): SearchState | Error {
    try {
        return stateOf(parameters);
    } catch (error) {
        return error as Error;
    }
}

function Form({ place, state }: { place: CollectionPath; state: SearchState }) {
    const sample = useQuery(fieldsQuery(place));
    const indexes = useQuery(indexesQuery(place));
    if (!sample.data || !indexes.data) {
        const error = sample.error ?? indexes.error;
        return error ? <ErrorAlert error={error} /> : <LinearProgress aria-label="Loading" />;
    }
    const sampled = sample.data.fields;
    const fields = state.fields.length > 0 ? state.fields : defaultFields(indexes.data, sampled);
    const kept = (facets: string[]) => state.refinements.filter(([path]) => facets.includes(path));
    return (
        <>
            <Row role="search" aria-label={place.collection} sx={{ rowGap: 1.5, "& > * + *": { flex: "1 1 220px" } }}>
                <SearchBox text={state.text} />
                <MultiSelect
                    label="Search in"
                    options={[...new Set([...fields, ...textFields(sampled)])]}
                    value={fields}
                    onChange={(chosen) => setParameters({ in: chosen, page: [] })}
                />
                <MultiSelect
                    label="Facets"
                    options={[...new Set([...state.facets, ...facetFields(sampled)])]}
                    value={state.facets}
                    onChange={(facet) => setParameters({ facet, is: kept(facet).map(serializeRefinement), page: [] })}
                />
            </Row>
            <Arrangement state={state} sample={sampled} />
            {fields.length > 0 ? (
                <Results place={place} state={{ ...state, fields }} vectors={vectorField(indexes.data, sampled)} />
            ) : (
                <Hint>None of the sampled documents has a text to search.</Hint>
            )}
        </>
    );
}

export function Search({ place }: { place: CollectionPath }) {
    const state = stateOrError(useParameters());
    return (
        <Panel title="Search">
            {state instanceof Error ? (
                <>
                    <ErrorAlert error={state} />
                    <Button sx={{ alignSelf: "start" }} onClick={() => setParameters({ is: [] })}>
                        Clear the filter
                    </Button>
                </>
            ) : (
                <Form place={place} state={state} />
            )}
        </Panel>
    );
}
