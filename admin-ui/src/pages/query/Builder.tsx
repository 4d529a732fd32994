/** The visual query builder. It is one-way: later edits of the AQL do not update it. */

import { Button, Paper } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import type { Api } from "@/api/call";
import { fieldsQuery, languageQuery } from "@/api/catalog";
import { build, type Field, type BuilderState } from "@/aql/build";
import { sampledAs } from "@/aql/comparison";
import { quoted } from "@/aql/text";
import { RemoteData } from "@/ui/RemoteData";
import { Check, Choice } from "@/ui/controls";
import { type Closable, Sheet } from "@/ui/dialogs";
import { Hint, Row } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { persistedStore } from "@/ui/persistedStore";
import { run } from "@/workspace/runs";
import { openTab } from "@/workspace/tabs";
import { Conditions } from "./Conditions";

function blank(collection = ""): BuilderState {
    return {
        collection,
        filter: { combinator: "and", rules: [] },
        columns: [],
        groupBy: "",
        measure: "",
        aggregate: "AVG",
        sortBy: "",
        descending: true,
        limit: 100,
    };
}

function fieldsOf(sampled: Api["SampledField"][], keywords: string[] | undefined): Field[] {
    return [...sampled, { names: ["_key"], path: "_key" }].flatMap(({ names, path }) =>
        names
            ? { name: names.map((name) => quoted(name, keywords)).join("."), label: path, ...sampledAs(path, sampled) }
            : [],
    );
}

/** The last state in each namespace. */
const useBuilt = persistedStore<{ states: [string, BuilderState][] }>("builder", "window", { states: [] });

function queryOrError(...input: Parameters<typeof build>): string | Error {
    try {
        return build(...input);
    } catch (error) {
        return error as Error;
    }
}

export default function Builder({
    namespace,
    collections,
    onClose,
}: Closable & { namespace: string; collections: string[] }) {
    const states = new Map(useBuilt().states);
    const last = states.get(namespace);
    const builderState = last && collections.includes(last.collection) ? last : blank(collections[0]);
    const setBuilderState = (state: BuilderState) =>
        useBuilt.setState({ states: [...new Map(states).set(namespace, state)] });
    const sample = useQuery(fieldsQuery({ namespace, collection: builderState.collection }));
    const keywords = useQuery(languageQuery).data?.keywords;
    const fields = fieldsOf(sample.data?.fields ?? [], keywords);
    const query = queryOrError(builderState, fields, keywords);
    const bound = <K extends keyof BuilderState>(key: K) => ({
        value: builderState[key],
        onChange: (value: BuilderState[K]) => setBuilderState({ ...builderState, [key]: value }),
    });
    const optional = [["", "(nothing)"] as const, ...fields.map(({ name, label }) => [name, label] as const)];
    const isReady = typeof query === "string" && sample.data !== undefined;
    const submit = () => {
        if (!isReady) return;
        onClose();
        void run(openTab({ namespace, query, title: builderState.collection }));
    };
    return (
        <Sheet
            title="Build a query"
            width="md"
            onClose={onClose}
            action={
                <Button type="submit" variant="contained" disabled={!isReady} onClick={submit}>
                    Run in a new tab
                </Button>
            }
        >
            <Choice
                autoFocus
                label="Collection"
                value={builderState.collection}
                options={collections}
                onChange={(name) => setBuilderState(blank(name))}
            />
            <RemoteData query={sample}>
                {() => <Conditions key={builderState.collection} fields={fields} {...bound("filter")} />}
            </RemoteData>
            <Row sx={{ rowGap: 2 }}>
                <Choice label="Group by" options={optional} {...bound("groupBy")} />
                {builderState.groupBy ? (
                    <>
                        <Choice label="Compute" options={["AVG", "SUM", "MIN", "MAX"]} {...bound("aggregate")} />
                        <Choice label="Of" options={optional} {...bound("measure")} />
                    </>
                ) : (
                    <Choice label="Sort by" options={optional} {...bound("sortBy")} />
                )}
                <Check label="Greatest first" {...bound("descending")} />
                <Choice
                    label="Rows at most"
                    value={String(builderState.limit)}
                    options={["10", "100", "1000", "10000"]}
                    onChange={(limit) => setBuilderState({ ...builderState, limit: Number(limit) })}
                />
            </Row>
            {!builderState.groupBy && (
                <MultiSelect
                    label="Columns"
                    hint="Without any, whole documents."
                    options={fields.map(({ name }) => name)}
                    {...bound("columns")}
                />
            )}
            <Paper variant="outlined" sx={{ p: 1.5 }}>
                {query instanceof Error ? (
                    <Hint role="alert" sx={{ color: "error.main" }}>
                        {query.message}
                    </Hint>
                ) : (
                    <pre>{query}</pre>
                )}
            </Paper>
            <Button sx={{ alignSelf: "start" }} onClick={() => setBuilderState(blank(builderState.collection))}>
                Start over
            </Button>
        </Sheet>
    );
}
