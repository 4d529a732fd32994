import {
  mdiChartLine,
  mdiConsoleLine,
  mdiDatabaseOutline,
  mdiLan,
  mdiProgressClock,
  mdiShieldAccountOutline,
} from "@mdi/js";
import { type ComponentType, lazy } from "react";
import { type Rights, useRights } from "@/api/rights";

interface Need {
  role: string;
  isMet: (may: Rights) => boolean;
}

const READER: Need = { role: "reader", isMet: (may) => may.read() };
const OPERATOR: Need = { role: "operator", isMet: (may) => may.monitor };
const SUPERVISOR: Need = { role: "operator or admin", isMet: (may) => may.monitor || may.manage() };
const ANY_ROLE: Need = { role: "reader or operator", isMet: (may) => may.monitor || may.read() };

function page(title: string, icon: string, load: () => Promise<{ default: ComponentType }>, need?: Need) {
  return { title, path: title.toLowerCase(), icon, load, need, Page: lazy(load) };
}

/** A page that is named here is in the navigation, and found by Ctrl+K. */
export const PAGES = [
  page("Query", mdiConsoleLine, () => import("@/pages/query/QueryPage"), READER),
  page("Data", mdiDatabaseOutline, () => import("@/pages/data/DataPage"), READER),
  page("Topology", mdiLan, () => import("@/pages/topology/TopologyPage"), OPERATOR),
  page("Metrics", mdiChartLine, () => import("@/pages/metrics/MetricsPage"), SUPERVISOR),
  page("Jobs", mdiProgressClock, () => import("@/pages/jobs/JobsPage"), ANY_ROLE),
  page("Access", mdiShieldAccountOutline, () => import("@/pages/access/AccessPage")),
];

/** The pages that the user may open. */
export function usePages(): typeof PAGES {
  const may = useRights();
  return PAGES.filter(({ need }) => need?.isMet(may) ?? true);
}
