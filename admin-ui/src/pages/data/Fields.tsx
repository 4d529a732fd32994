import { useQuery } from "@tanstack/react-query";
import type { Api } from "@/api/call";
import { fieldsQuery, type CollectionPath } from "@/api/catalog";
import { RemoteData } from "@/ui/RemoteData";
import { DataTable, figures } from "@/ui/DataTable";
import { Hint } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { count, counted, percent } from "@/values/format";

function typesOf({ types }: Api["SampledField"]): string {
    return Object.entries(types)
        .map(([type, documents], _, all) => (all.length > 1 ? `${type} (${count(Number(documents))})` : type))
        .join(", ");
}

export function Fields({ place }: { place: CollectionPath }) {
    const sample = useQuery(fieldsQuery(place));
    return (
        <Panel
            title="Fields"
            actions={sample.data && <Hint>In a sample of {counted(sample.data.sampled, "document")}</Hint>}
        >
            <RemoteData query={sample}>
                {({ fields, sampled }) => (
                    <DataTable
                        label="Fields"
                        rows={fields}
                        empty="No fields."
                        columns={[
                            { name: "Field", value: ({ path }) => path },
                            { name: "Types", value: typesOf },
                            figures<Api["SampledField"]>(
                                "Documents with it",
                                ({ documents }) => documents / sampled,
                                percent,
                            ),
                        ]}
                    />
                )}
            </RemoteData>
        </Panel>
    );
}
