import { expect, test } from "vitest";
import { lossesOf } from "./losses";

const domain = (datacenter: string, rack?: string, groups: string[] = [], groups_lost = groups.length) => ({
  datacenter,
  ...(rack && { rack }),
  groups,
  groups_lost,
});

test("a sole datacenter is left out", () => {
  const domains = [domain("dc1", undefined, ["metadata"]), ...["a", "b", "c"].map((rack) => domain("dc1", rack))];
  expect(lossesOf(domains)).toEqual([{ isSurvived: true, text: "Survives the loss of any one rack of 3" }]);
});

test("a fatal loss names its first groups and counts the others", () => {
  const groups = ["metadata", "s1", "s2", "s3", "s4", "s5"];
  const domains = [domain("x", undefined, groups, 200), domain("x", "a", ["s1"]), domain("y"), domain("y", "a")];
  expect(lossesOf(domains).map(({ text }) => text)).toEqual([
    "Survives the loss of rack y/a",
    "The loss of rack x/a stops s1",
    "Survives the loss of datacenter y",
    "The loss of datacenter x stops metadata, s1, s2, s3, s4 and 195 more",
  ]);
});

test("a node of an older release says nothing", () => {
  expect(lossesOf([])).toEqual([]);
});
