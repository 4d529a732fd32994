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

interface Requirement {
  role: string;
  isMet: (may: Rights) => boolean;
}

const READER: Requirement = { role: "reader", isMet: (may) => may.read() };
const OPERATOR: Requirement = { role: "operator", isMet: (may) => may.monitor };
const SUPERVISOR: Requirement = { role: "operator or admin", isMet: (may) => may.monitor || may.manage() };
const ANY_ROLE: Requirement = { role: "reader or operator", isMet: (may) => may.monitor || may.read() };

function page(title: string, icon: string, load: () => Promise<{ default: ComponentType }>, need?: Requirement) {
  return { title, path: title.toLowerCase(), icon, load, need, Page: lazy(load) };
}

/** These pages appear in the navigation and in the command palette. */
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
