/** Replaces `local_directory.ts` in the browser build, which cannot start processes. */

import { ConfigurationError } from "../base/errors.js";

/** Always throws. */
export function attachDirectory(): never {
  throw new ConfigurationError("a browser cannot open a data directory: pass a whole URL, such as location.origin");
}
