import type { Api } from "@/api/call";

type Domain = Api["FailureDomain"];

export interface Loss {
  isSurvived: boolean;
  text: string;
}

const NAMED_MAX = 5;

function describe(level: string, domains: Domain[], name: (domain: Domain) => string): Loss[] {
  const survived = domains.filter((domain) => !domain.groups_lost);
  const which =
    survived.length === domains.length
      ? `any one ${level} of ${domains.length}`
      : `${level} ${survived.map(name).join(" or ")}`;
  const fatal = domains
    .filter((domain) => domain.groups_lost)
    .map((domain) => {
      const more = domain.groups_lost > NAMED_MAX ? ` and ${domain.groups_lost - NAMED_MAX} more` : "";
      const groups = domain.groups.slice(0, NAMED_MAX).join(", ");
      return { isSurvived: false, text: `The loss of ${level} ${name(domain)} stops ${groups}${more}` };
    });
  return survived.length ? [{ isSurvived: true, text: `Survives the loss of ${which}` }, ...fatal] : fatal;
}

/** Which losses of racks and datacenters the cluster survives. A sole datacenter is left out. */
export function lossesOf(domains: Domain[]): Loss[] {
  const racks = domains.filter(({ rack }) => rack);
  const datacenters = domains.filter(({ rack }) => !rack);
  if (datacenters.length < 2) return describe("rack", racks, ({ rack = "" }) => rack);
  return [
    ...describe("rack", racks, ({ datacenter, rack = "" }) => `${datacenter}/${rack}`),
    ...describe("datacenter", datacenters, ({ datacenter }) => datacenter),
  ];
}
