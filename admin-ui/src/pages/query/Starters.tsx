import { mdiChartLine, mdiCodeJson, mdiGraphOutline, mdiMapOutline, mdiTable } from "@mdi/js";
import { Alert, Button, Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { collectionsQuery, savedQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { isSql, type Language } from "@/languages/draft";
import { RemoteData } from "@/ui/RemoteData";
import { Icon } from "@/ui/controls";
import { Hint, Row, Tiles } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { href } from "@/ui/route";
import { browse, openSaved } from "@/workspace/runs";

const ICONS = { table: mdiTable, json: mdiCodeJson, graph: mdiGraphOutline, map: mdiMapOutline, chart: mdiChartLine };
const SHOWN = 12;

/** One-click example queries, shown until there are results. */
export function Starters({ namespace, language }: { namespace: string; language?: Language }) {
    const { data: saved = [] } = useQuery(savedQuery(namespace));
    const may = useRights();
    const collections = useQuery(collectionsQuery(namespace));
    if (!may.read(namespace))
        return <Alert severity="info">You have no role in {namespace}. Choose another namespace.</Alert>;
    return (
        <Panel title={`Explore ${namespace}`}>
            <Tiles minimum={290}>
                {saved.slice(0, SHOWN).map((one) => (
                    <Button
                        key={one.name}
                        variant="outlined"
                        size="medium"
                        startIcon={<Icon path={ICONS[one.view]} />}
                        sx={{ p: 2, justifyContent: "start", textAlign: "left", overflowWrap: "anywhere" }}
                        onClick={() => void openSaved(namespace, one)}
                    >
                        {one.title}
                        <Hint sx={{ ml: "auto", pl: 1, flex: "none" }}>
                            {isSql(one) && "SQL · "}
                            {one.view}
                        </Hint>
                    </Button>
                ))}
            </Tiles>
            <RemoteData query={collections}>
                {(all) =>
                    all.length === 0 ? (
                        <Hint>
                            There is no data yet.{" "}
                            {may.write(namespace) && (
                                <>
                                    <Link href={href("data", namespace, "+import")}>Import a file</Link>, or run{" "}
                                    <code>{'INSERT {name: "Alice"} INTO users'}</code> in AQL.
                                </>
                            )}
                        </Hint>
                    ) : (
                        <Row>
                            <Hint>The first documents of</Hint>
                            {all.slice(0, SHOWN).map(({ name }) => (
                                <Button
                                    key={name}
                                    onClick={() => void browse({ namespace, collection: name }, language)}
                                >
                                    {name}
                                </Button>
                            ))}
                        </Row>
                    )
                }
            </RemoteData>
        </Panel>
    );
}
