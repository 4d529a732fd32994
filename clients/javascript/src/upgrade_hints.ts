/** Names the required release when an old server refuses an operation or option that it does not know. */

import { ADDITIONS } from "./_generated/additions.js";
import type { Problem } from "./problem.js";

const UNKNOWN_NAME = /(?:unknown (?:member|field)|cannot be|enum value) ['`]([^'`]+)/;

/** A problem document whose detail names the release, if a later one would accept the request. */
export function withRequiredRelease(problem: Problem, operationId: string, target: string): Problem {
  const text = (name: string): string => (typeof problem[name] === "string" ? problem[name] : "");
  const [code, detail] = [text("code"), text("detail")];
  let option = "";
  if (code === "invalid_parameter") {
    const name = text("parameter");
    const pair = target.split(/[?&]/).find((each) => each.startsWith(`${name}=`)) ?? "";
    option = `?${detail.includes("no query parameter") ? name : pair}`;
  } else if (code === "invalid_body") {
    option = `${text("pointer").replace(/\/\d+/g, "")}/${UNKNOWN_NAME.exec(detail)?.[1] ?? ""}`;
  } else if (code !== "route_not_found" && code !== "method_not_allowed") {
    return problem;
  }
  const [release] = Object.entries(ADDITIONS).find(([, added]) => added.includes(operationId + option)) ?? [];
  const feature = option === "" ? operationId : `${operationId} with ${option.slice(1)}`;
  return release === undefined
    ? problem
    : { ...problem, detail: `${feature} needs ThemisDB ${release} or later: upgrade every node (${detail})` };
}
