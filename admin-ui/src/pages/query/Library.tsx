/** Saved queries, stored in the cluster, and this browser's query history. */

import { mdiDeleteOutline, mdiLinkVariant, mdiPencilOutline } from "@mdi/js";
import { Button, List, ListItem, ListItemButton, ListItemText, Tab, Tabs } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { savedQuery } from "@/api/catalog";
import { useRights } from "@/api/rights";
import { isSql } from "@/languages/draft";
import { RemoteData } from "@/ui/RemoteData";
import { IconAction, Input } from "@/ui/controls";
import { ActionDialog } from "@/ui/dialogs";
import { downloadJson } from "@/ui/download";
import { Hint, Row } from "@/ui/layout";
import { usePage } from "@/ui/Pager";
import { Panel } from "@/ui/Panel";
import { abbreviate, formatTime } from "@/values/format";
import { type Entry, useHistory } from "@/ui/history";
import { openSaved } from "@/workspace/runs";
import { openTab } from "@/workspace/tabs";
import { UndoButton } from "@/workspace/UndoButton";
import { LinkDialog } from "./LinkDialog";
import { RenameDialog } from "./RenameDialog";
import { SAVED } from "./saved";
import { thenFocusEditor } from "./typing";

type Matches = (text: string) => boolean;

const PAGE = 20;
const LIST = { mx: -2, maxHeight: "65vh", overflow: "auto", overflowWrap: "anywhere" };

const joined = (...parts: (string | false | undefined)[]) => parts.filter(Boolean).join(" · ") || undefined;

function Saved({ namespace, matches }: { namespace: string; matches: Matches }) {
    const query = useQuery({ ...savedQuery(namespace), refetchInterval: POLL_MS });
    const [page, pager] = usePage(
        query.data?.filter((one) => matches(one.title) || matches(one.query)) ?? [],
        PAGE,
        "queries",
    );
    const writes = useRights().edit(namespace);
    const [toConfirm, setToConfirm] = useState<Api["SavedQuery"]>();
    const [linked, setLinked] = useState<Api["SavedQuery"]>();
    const [renamed, setRenamed] = useState<Api["SavedQuery"]>();
    async function drop(name: string) {
        await call("delete", SAVED, { path: { namespace, name }, once: true });
        return "The saved query is deleted.";
    }
    return (
        <>
            <RemoteData query={query}>
                {() =>
                    page.length === 0 ? (
                        <Hint>No saved queries.</Hint>
                    ) : (
                        <List dense disablePadding sx={LIST}>
                            {page.map((one) => (
                                <ListItem key={one.name} disablePadding sx={{ pr: 1 }}>
                                    <ListItemButton onClick={() => void openSaved(namespace, one)}>
                                        <ListItemText
                                            primary={one.title}
                                            secondary={joined(isSql(one) && "SQL", one.owner && `by ${one.owner}`)}
                                        />
                                    </ListItemButton>
                                    <IconAction
                                        icon={mdiLinkVariant}
                                        label={`Link to ${one.title}`}
                                        onClick={() => setLinked(one)}
                                    />
                                    {writes && (
                                        <IconAction
                                            icon={mdiPencilOutline}
                                            label={`Rename ${one.title}`}
                                            onClick={() => setRenamed(one)}
                                        />
                                    )}
                                    {writes && (
                                        <IconAction
                                            icon={mdiDeleteOutline}
                                            label={`Delete ${one.title}`}
                                            onClick={() => setToConfirm(one)}
                                        />
                                    )}
                                </ListItem>
                            ))}
                        </List>
                    )
                }
            </RemoteData>
            {pager}
            {linked && <LinkDialog namespace={namespace} saved={linked} onClose={() => setLinked(undefined)} />}
            {renamed && <RenameDialog namespace={namespace} saved={renamed} onClose={() => setRenamed(undefined)} />}
            {toConfirm && (
                <ActionDialog
                    danger
                    title={`Delete "${toConfirm.title}"?`}
                    verb="Delete"
                    act={() => drop(toConfirm.name)}
                    onClose={() => setToConfirm(undefined)}
                >
                    It is gone for everybody who uses {namespace}, and the links to it end.
                </ActionDialog>
            )}
        </>
    );
}

function HistoryItem({ entry }: { entry: Entry }) {
    const { at, outcome, title, namespace, language, query, typed, committed } = entry;
    const may = useRights();
    const undo = committed && may.manage(committed.namespace) && <UndoButton write={committed} />;
    const text = (
        <ListItemText
            primary={title ?? <code>{abbreviate(query, 90)}</code>}
            secondary={joined(isSql(entry) && "SQL", outcome, namespace, formatTime(at))}
        />
    );
    if (title)
        return (
            <ListItem divider sx={{ pr: 1 }}>
                {text}
                {undo}
            </ListItem>
        );
    return (
        <ListItem disablePadding divider sx={{ pr: 1 }}>
            <ListItemButton onClick={() => thenFocusEditor(() => openTab({ namespace, language, query, typed }))}>
                {text}
            </ListItemButton>
            {undo}
        </ListItem>
    );
}

function History({ matches }: { matches: Matches }) {
    const { entries } = useHistory();
    const [page, pager] = usePage(
        entries.filter(({ query, title }) => matches(title ?? query)),
        PAGE,
        "queries",
    );
    if (page.length === 0) return <Hint>No queries in the history.</Hint>;
    return (
        <>
            <List dense disablePadding sx={LIST}>
                {page.map((entry, place) => (
                    <HistoryItem key={entry.writeId ?? place} entry={entry} />
                ))}
            </List>
            {pager}
            <Row>
                <Button onClick={() => downloadJson(JSON.stringify(entries, null, 2), "history.json")}>
                    Export history
                </Button>
                <Button
                    color="error"
                    onClick={() => {
                        if (confirm("Clear this browser's query history?"))
                            useHistory.setState({ entries: entries.filter(({ isPending }) => isPending) });
                    }}
                >
                    Clear
                </Button>
            </Row>
        </>
    );
}

export function Library({ namespace }: { namespace: string }) {
    const [activeTab, setActiveTab] = useState(0);
    const [search, setSearch] = useState("");
    const matches: Matches = (text) => text.toLowerCase().includes(search.toLowerCase());
    const head = (
        <Tabs value={activeTab} aria-label="Library" onChange={(_, chosen: number) => setActiveTab(chosen)}>
            <Tab label="Saved" />
            <Tab label="History" />
        </Tabs>
    );
    return (
        <Panel title="Library" head={head}>
            <Input label="Search" type="search" value={search} onChange={setSearch} />
            {activeTab === 0 ? <Saved namespace={namespace} matches={matches} /> : <History matches={matches} />}
        </Panel>
    );
}
