import { Button, Chip, Link, Stack, Tab, Tabs, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { lazy } from "react";
import { collectionsQuery, type CollectionPath } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { ExportDialog } from "@/results/ExportDialog";
import { DialogButton } from "@/ui/dialogs";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { Hint, Row } from "@/ui/layout";
import { go, href } from "@/ui/route";
import { browse } from "@/workspace/runs";
import { ChangeImages, DropCollection, RenameCollection, TruncateCollection } from "./catalogDialogs";
import { Count } from "./Count";
import { Documents } from "./documents/Documents";
import { Fields } from "./Fields";
import { Indexes } from "./Indexes";
import { Schema } from "./Schema";
import { Search } from "./search/Search";
import { Size } from "./Size";
import { Writes } from "./Writes";

const SECTIONS = [
    ["Documents", Documents],
    ["Search", Search],
    ["Fields", Fields],
    ["Indexes", Indexes],
    ["Schema", Schema],
] as const;
const CHART = ["Chart", lazy(() => import("./series/SeriesChart"))] as const;

export function CollectionView({
    place,
    section,
    documentKey,
}: {
    place: CollectionPath;
    section?: string;
    documentKey?: string;
}) {
    const { namespace, collection } = place;
    const may = useRights();
    const catalog = useQuery(collectionsQuery(namespace));
    const { model, options } = catalog.data?.find(({ name }) => name === collection) ?? {};
    const hasImages = options?.change_images === true;
    const others = SECTIONS.slice(1).filter(([title]) => title !== "Fields" || may.readAll(namespace));
    const sections =
        model === "timeseries" ? ([CHART, SECTIONS[0], ...others] as const) : ([SECTIONS[0], ...others] as const);
    const named = sections.find(([title]) => title.toLowerCase() === section);
    const [chosen, Section] = named ?? sections[0];
    return (
        <Stack spacing={1}>
            <Row data-pane tabIndex={-1}>
                <Typography variant="h1">
                    <Link href={href("data", namespace)}>{namespace}</Link> / {collection}
                </Typography>
                {model && <Chip label={model} />}
                {hasImages && <Chip label="change images" />}
                <Hint>
                    Documents: <Count place={place} />
                </Hint>
                <Hint sx={{ mr: "auto" }}>
                    Size: <Size place={place} />
                </Hint>
                <Row>
                    <Button onClick={() => void browse(place)}>Open in query editor</Button>
                    {may.write(namespace) && (
                        <Button href={href("data", namespace, "+import", collection)}>Import</Button>
                    )}
                    <DialogButton
                        reads
                        dialog={(close) => <ExportDialog source={place} name={collection} onClose={close} />}
                    >
                        Export
                    </DialogButton>
                    {may.manage(namespace) && options?.change_feed && model !== "timeseries" && (
                        <DialogButton
                            dialog={(close) => <ChangeImages place={place} isOn={hasImages} onClose={close} />}
                        >
                            Feed settings
                        </DialogButton>
                    )}
                    {may.manage(namespace) && (
                        <>
                            {options?.history !== false && model !== "timeseries" && (
                                <DialogButton reads dialog={(close) => <Writes {...place} onClose={close} />}>
                                    History
                                </DialogButton>
                            )}
                            <DialogButton dialog={(close) => <RenameCollection place={place} onClose={close} />}>
                                Rename
                            </DialogButton>
                            <DialogButton
                                color="error"
                                dialog={(close) => <TruncateCollection place={place} onClose={close} />}
                            >
                                Truncate
                            </DialogButton>
                            <DialogButton
                                color="error"
                                dialog={(close) => <DropCollection place={place} onClose={close} />}
                            >
                                Drop collection
                            </DialogButton>
                        </>
                    )}
                </Row>
            </Row>
            <Tabs
                value={chosen}
                aria-label="Of this collection"
                onChange={(_, title: string) => go("data", namespace, collection, title.toLowerCase())}
            >
                {sections.map(([title]) => (
                    <Tab key={title} value={title} label={title} />
                ))}
            </Tabs>
            {/* The first section depends on the model. */}
            {(named ?? catalog.isFetched) && (
                <ErrorBoundary key={chosen}>
                    <Section place={place} documentKey={documentKey} />
                </ErrorBoundary>
            )}
        </Stack>
    );
}
