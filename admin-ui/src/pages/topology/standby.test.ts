import { expect, test } from "vitest";
import { describeStandby } from "./standby";

test.each([
  [{ complete: true, lag_s: 0 }, true, "is 0.0 s behind"],
  [{ complete: true, lag_s: 61.27 }, false, "is 61.3 s behind"],
  [{ complete: false, lag_s: 0.1 }, false, "cannot be promoted without a majority of its nodes"],
  [{ complete: false }, false, "does not have all shards yet"],
])("a standby site is ready only if it is complete and current: %o", (state, isReady, text) => {
  expect(describeStandby({ datacenter: "west", nodes: 3, ...state })).toEqual({
    isReady,
    text: `Standby site west ${text}`,
  });
});
