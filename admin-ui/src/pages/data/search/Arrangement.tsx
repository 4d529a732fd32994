import type { Api } from "@/api/call";
import { Choice } from "@/ui/controls";
import { Row } from "@/ui/layout";
import { MultiSelect } from "@/ui/MultiSelect";
import { setParameters } from "@/ui/route";
import { facetFields, scalarFields, type SearchState } from "./request";

const SIMILARITIES = ["0.3", "0.5", "0.7", "0.8", "0.9", "0.95"];

const withChosen = (chosen: string, offered: string[]) => [...new Set([...offered, chosen])].filter(Boolean);
const setter = (name: string) => (value: string) => setParameters({ [name]: value ? [value] : [], page: [] });

/** Chooses the order of the results, their groups, and what they show. */
export function Arrangement({ state, sample }: { state: SearchState; sample: readonly Api["SampledField"][] }) {
    const scalars = scalarFields(sample);
    const orders = withChosen(state.sort.replace(/^-/, ""), scalars).flatMap((path) => [
        [path, `${path}, ascending`] as const,
        [`-${path}`, `${path}, descending`] as const,
    ]);
    return (
        <Row sx={{ rowGap: 1.5 }}>
            <Choice
                label="Sort by"
                value={state.sort}
                options={[["", "relevance"], ...orders]}
                onChange={setter("sort")}
            />
            <Choice
                label="One result for each"
                sx={{ minWidth: 170 }}
                value={state.group}
                options={[["", "document"], ...withChosen(state.group, scalars)]}
                onChange={setter("group")}
            />
            <MultiSelect
                label="Also show"
                options={[...new Set([...state.shown, ...facetFields(sample)])]}
                value={state.shown}
                onChange={(show) => setParameters({ show })}
            />
            {state.like && (
                <Choice
                    label="Minimum similarity"
                    sx={{ minWidth: 170 }}
                    value={state.least}
                    options={[["", "any"], ...withChosen(state.least, SIMILARITIES)]}
                    onChange={setter("least")}
                />
            )}
        </Row>
    );
}
