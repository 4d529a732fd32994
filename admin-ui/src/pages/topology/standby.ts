import type { Api } from "@/api/call";

// The lag from which `themis-admin status` reports a problem.
const LAG_MAX_S = 10;

/** Whether a standby site could take over now without losing much, and its state in words. */
export function describeStandby({ datacenter, complete, lag_s }: Api["StandbySite"]) {
  const site = `Standby site ${datacenter}`;
  if (lag_s === undefined) return { isReady: false, text: `${site} does not have all shards yet` };
  if (!complete) return { isReady: false, text: `${site} cannot be promoted without a majority of its nodes` };
  return { isReady: lag_s <= LAG_MAX_S, text: `${site} is ${lag_s.toFixed(1)} s behind` };
}
