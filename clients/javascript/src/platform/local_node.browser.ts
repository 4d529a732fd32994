/** Replaces `local_node.ts` in the browser build, which cannot start processes. */

import { ConfigurationError } from "../base/errors.js";

/** A node for tests that run in Node. */
export const LocalNode = {
  /** Always rejects in a browser. */
  start(): Promise<never> {
    return Promise.reject(
      new ConfigurationError("LocalNode is not available in a browser: start it from the test runner"),
    );
  },
};
