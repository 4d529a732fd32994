/** The query editor with its tabs and Run button. */

import { mdiClose, mdiPlay, mdiPlus, mdiStop } from "@mdi/js";
import { Button, Tab as TabButton, Tabs } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { lazy } from "react";
import { collectionsQuery } from "@/api/catalog";
import { problemOf } from "@/api/errors";
import { useRights } from "@/api/rights";
import { Editor } from "@/editor/Editor";
import { languageOf, LANGUAGES } from "@/languages/draft";
import { Since } from "@/ui/RemoteData";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { Choice, Icon, IconAction } from "@/ui/controls";
import { DialogButton } from "@/ui/dialogs";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { Panel } from "@/ui/Panel";
import { abbreviate } from "@/values/format";
import { NamespaceChoice } from "@/workspace/namespace";
import { closeTab, explain, run, runDetached, stop, useRun } from "@/workspace/runs";
import { activate, changeTab, openTab, type Tab } from "@/workspace/tabs";
import { Parameters } from "./Parameters";
import { SaveDialog } from "./SaveDialog";
import { editorLabel, thenFocusEditor } from "./typing";

const Builder = lazy(() => import("./Builder"));

const LANGUAGE_OPTIONS = (["aql", "sql"] as const).map((one) => [one, LANGUAGES[one].title] as const);

function TabBar({ tabs, tab }: { tabs: Tab[]; tab: Tab }) {
    return (
        <Row sx={{ flexWrap: "nowrap", gap: 0, width: "100%" }}>
            <Tabs
                value={tab.id}
                aria-label="Open queries"
                scrollButtons="auto"
                onChange={(_, id: string) => activate(id)}
            >
                {tabs.map(({ id, title }) => (
                    <TabButton key={id} value={id} label={abbreviate(title, 30)} />
                ))}
            </Tabs>
            <IconAction
                icon={mdiPlus}
                label="New tab"
                onClick={() => thenFocusEditor(() => openTab({ namespace: tab.namespace, language: tab.language }))}
            />
            <IconAction
                icon={mdiClose}
                label="Close this tab"
                sx={{ ml: "auto" }}
                onClick={() => thenFocusEditor(() => closeTab(tab))}
            />
        </Row>
    );
}

export function Composer({ tabs, tab }: { tabs: Tab[]; tab: Tab }) {
    const { work, failure } = useRun(tab.id);
    const { data: collections = [] } = useQuery(collectionsQuery(tab.namespace));
    const may = useRights();
    const [writes, seesPlans] = [may.edit(tab.namespace), may.readAll(tab.namespace)];
    const language = languageOf(tab);
    const empty = tab.query.trim() === "";
    const submit = () => {
        if (!empty) void run(tab);
    };
    return (
        <Panel title="Editor" head={<TabBar tabs={tabs} tab={tab} />}>
            <Editor
                key={`${tab.id} ${language}`}
                label={editorLabel(language)}
                height={112}
                grows
                language={language}
                namespace={tab.namespace}
                value={tab.query}
                fault={
                    failure?.query === tab.query && failure.language === language ? problemOf(failure.error) : undefined
                }
                onChange={(query) => changeTab(tab.id, { query })}
                onSubmit={submit}
            />
            <Parameters tab={tab} onSubmit={submit} />
            <Row>
                <Choice
                    label="Language"
                    value={language}
                    options={LANGUAGE_OPTIONS}
                    sx={{ minWidth: 96 }}
                    onChange={(chosen) =>
                        changeTab(tab.id, { language: chosen, view: tab.view === "plan" ? "table" : tab.view })
                    }
                />
                <NamespaceChoice value={tab.namespace} onChange={(namespace) => changeTab(tab.id, { namespace })} />
                <Button
                    variant="contained"
                    size="medium"
                    disabled={empty}
                    startIcon={<Icon path={mdiPlay} />}
                    onClick={submit}
                >
                    Run
                </Button>
                {/* Stop does not replace Run, because a late click would run the query again. */}
                <Button
                    color="error"
                    disabled={!work}
                    startIcon={<Icon path={mdiStop} />}
                    onClick={work && (() => void stop(work))}
                >
                    Stop
                </Button>
                {language === "aql" && (
                    <>
                        <Button disabled={empty || !seesPlans} onClick={() => void explain(tab, false)}>
                            Explain
                        </Button>
                        <Button disabled={empty || !seesPlans} onClick={() => void explain(tab, true)}>
                            Profile
                        </Button>
                        <Button disabled={empty} onClick={() => void runDetached(tab)}>
                            Run detached
                        </Button>
                    </>
                )}
                {writes && (
                    <DialogButton disabled={empty} dialog={(close) => <SaveDialog tab={tab} onClose={close} />}>
                        Save
                    </DialogButton>
                )}
                {language === "aql" && (
                    <DialogButton
                        reads
                        disabled={collections.length === 0}
                        dialog={(close) => (
                            <ErrorBoundary>
                                <Builder
                                    namespace={tab.namespace}
                                    collections={collections.map(({ name }) => name)}
                                    onClose={close}
                                />
                            </ErrorBoundary>
                        )}
                    >
                        Build
                    </DialogButton>
                )}
                <Hint sx={{ ml: "auto" }}>
                    {work ? (
                        <span role="status">
                            Running for <Since at={work.since} />
                        </span>
                    ) : (
                        "Ctrl+Enter runs · F6 leaves the editor"
                    )}
                </Hint>
            </Row>
            <ErrorAlert error={failure?.error} />
        </Panel>
    );
}
