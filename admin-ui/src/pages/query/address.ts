/** Keeps the page's address and its tabs in step. */

import { useEffect, useRef } from "react";
import { isSql } from "@/languages/draft";
import { href, segmentsOf, setParameters, useParameters, useRoute } from "@/ui/route";
import { setHomeNamespace, useHomeNamespace } from "@/workspace/namespace";
import { activeTab, openTab, showSqlTab, type Tab } from "@/workspace/tabs";

/** `#/query/NAMESPACE` is a link to a new tab there, and `?language=sql` stands for a tab in SQL. */
export function useAddress(active: Tab | undefined): void {
  const home = useHomeNamespace();
  const [, linked] = useRoute();
  const language = useParameters().get("language") === "sql" ? "sql" : undefined;
  const [hasTab, showsSql] = [active !== undefined, isSql(active)];
  // The page's own change of the address arrives later, and must not be taken for a link.
  const hasWrittenSql = useRef(false);
  useEffect(() => {
    if (linked) {
      location.replace(href("query"));
      setHomeNamespace(linked);
      openTab({ namespace: linked, language });
    } else if (home && !hasTab) openTab({ namespace: home, language });
    else if (home && language && !hasWrittenSql.current) showSqlTab(home);
  }, [linked, language, home, hasTab]);
  useEffect(() => {
    // The tabs and the address are read again, because the effect above may have changed both.
    if (!home || segmentsOf(location.hash).join("/") !== "query") return;
    hasWrittenSql.current = isSql(activeTab());
    setParameters({ language: hasWrittenSql.current ? ["sql"] : [] }, "replace");
  }, [linked, language, home, showsSql]);
}
