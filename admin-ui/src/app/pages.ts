import { mdiChartLine, mdiConsoleLine, mdiDatabaseOutline, mdiLan } from "@mdi/js";
import { type ComponentType, lazy } from "react";

function page(title: string, icon: string, load: () => Promise<{ default: ComponentType }>) {
  return { title, path: title.toLowerCase(), icon, load, Page: lazy(load) };
}

/** A page that is named here is in the navigation, and found by Ctrl+K. */
export const PAGES = [
  page("Query", mdiConsoleLine, () => import("@/pages/query/QueryPage")),
  page("Data", mdiDatabaseOutline, () => import("@/pages/data/DataPage")),
  page("Topology", mdiLan, () => import("@/pages/topology/TopologyPage")),
  page("Metrics", mdiChartLine, () => import("@/pages/metrics/MetricsPage")),
];
