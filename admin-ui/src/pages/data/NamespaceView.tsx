import { Button, Link, Stack, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { Api } from "@/api/call";
import { collectionsQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { RemoteData } from "@/ui/RemoteData";
import { Input } from "@/ui/controls";
import { type Column, DataTable } from "@/ui/DataTable";
import { DialogButton } from "@/ui/dialogs";
import { Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { go, href } from "@/ui/route";
import { formatTime } from "@/values/format";
import { NamespaceChoice } from "@/workspace/namespace";
import { DropNamespace, NewCollection, NewNamespace } from "./catalogDialogs";
import { Count } from "./Count";
import { Placement } from "./Placement";
import { Graphs } from "./References";
import { Size } from "./Size";
import { Writes } from "./Writes";

const COLUMNS: Column<Api["Collection"]>[] = [
    {
        name: "Name",
        value: ({ name }) => name,
        cell: ({ namespace, name }) => <Link href={href("data", namespace, name)}>{name}</Link>,
    },
    { name: "Model", value: ({ model }) => model },
    { name: "Documents", cell: ({ namespace, name }) => <Count place={{ namespace, collection: name }} /> },
    { name: "Size", cell: ({ namespace, name }) => <Size place={{ namespace, collection: name }} /> },
    { name: "Created", value: ({ created_at }) => created_at, cell: ({ created_at }) => formatTime(created_at) },
    { name: "Description", wraps: true, value: ({ options }) => options.description },
];

export function NamespaceView({ namespace }: { namespace: string }) {
    const may = useRights();
    const collections = useQuery(collectionsQuery(namespace));
    const [search, setSearch] = useState("");
    const actions = (
        <>
            <Input label="Find a collection" type="search" value={search} onChange={setSearch} />
            {may.manage(namespace) && (
                <DialogButton reads dialog={(close) => <Writes namespace={namespace} onClose={close} />}>
                    History
                </DialogButton>
            )}
            {may.write(namespace) && (
                <DialogButton dialog={(close) => <NewCollection namespace={namespace} onClose={close} />}>
                    New collection
                </DialogButton>
            )}
            {may.write(namespace) && (
                <Button variant="contained" href={href("data", namespace, "+import")}>
                    Import a file
                </Button>
            )}
        </>
    );
    return (
        <Stack>
            <Row>
                <Typography variant="h1" sx={{ mr: 1 }}>
                    Data
                </Typography>
                <NamespaceChoice value={namespace} onChange={(name) => go("data", name)} />
                {may.manageCluster && (
                    <DialogButton dialog={(close) => <NewNamespace onClose={close} />}>New namespace</DialogButton>
                )}
                {may.manageCluster && collections.data?.length === 0 && (
                    <DialogButton
                        color="error"
                        dialog={(close) => <DropNamespace namespace={namespace} onClose={close} />}
                    >
                        Drop namespace
                    </DialogButton>
                )}
            </Row>
            <Panel title="Collections" actions={actions}>
                <RemoteData query={collections}>
                    {(all) => (
                        <DataTable
                            label="Collections"
                            columns={COLUMNS}
                            rows={all.filter(({ name }) => name.toLowerCase().includes(search.toLowerCase()))}
                            pageSize={25}
                            empty="No collections."
                        />
                    )}
                </RemoteData>
            </Panel>
            <Graphs namespace={namespace} />
            <Placement key={namespace} namespace={namespace} />
        </Stack>
    );
}
