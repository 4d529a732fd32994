/** Create-if-missing, and waiting for an index build. */

import type { Collection, Index } from "./_generated/models.js";
import { isCollection, isIndex } from "./_generated/shapes.js";
import { ask, type AskOptions, limitsOf } from "./calls.js";
import type { Core } from "./core.js";
import { apiError } from "./error_classes.js";
import { AlreadyExistsError, TimeoutError } from "./errors.js";

const PAUSE_MS_MIN = 20;
const PAUSE_MS_MAX = 500;

/** Create a collection; with `existOk`, describe the one of that name and model if there is one. */
export async function orExisting(
  core: Core,
  collection: string,
  options: AskOptions & { readonly existOk?: boolean },
  create: () => Promise<Collection>,
): Promise<Collection> {
  const began = core.world.clock();
  try {
    return await create();
  } catch (error) {
    if (options.existOk !== true || !(error instanceof AlreadyExistsError)) {
      throw error;
    }
  }
  return ask(core, "getCollection", isCollection, options, { path: { collection } }, { began });
}

/** Create an index; with `wait`, the default for a unique one, poll it until it is built or has failed. */
export async function untilReady(
  core: Core,
  collection: string,
  options: AskOptions & { readonly wait?: boolean },
  create: () => Promise<Index>,
): Promise<Index> {
  const began = core.world.clock();
  const { timeoutMs, signal } = limitsOf(core, options);
  let index = await create();
  let pauseMs = PAUSE_MS_MIN;
  while ((options.wait ?? index.unique) === true && index.state !== "ready") {
    if (index.error !== undefined) {
      throw apiError(index.error.status, { ...index.error }, { attempts: 1, requestId: "-" });
    }
    // Time for the request after the pause has to be left, too.
    if (core.world.clock() + 2 * pauseMs >= began + timeoutMs) {
      const built = `the index ${index.name} is ${String(Math.round(index.progress * 100))}% built`;
      throw new TimeoutError(`${built}, and the build goes on: give a longer timeout`, { attempts: 1, requestId: "-" });
    }
    await core.world.sleep(pauseMs, signal);
    index = await ask(core, "getIndex", isIndex, options, { path: { collection, index: index.name } }, { began });
    pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
  }
  return index;
}
