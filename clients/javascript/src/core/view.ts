/** Views of a client, which share all its state but have other options. */

import { ConfigurationError } from "../base/errors.js";
import { actingHeader, type EndUser } from "./acting.js";
import type { ClientCore } from "./core.js";
import type { ResolvedOptions } from "./options.js";
import { StartedWork } from "./started_work.js";

/** The same core with other options. */
export function viewOf(core: ClientCore, options: ResolvedOptions, work = core.work): ClientCore {
  return new Proxy(core, {
    get(target, name): unknown {
      const member: unknown = name === "options" ? options : name === "work" ? work : Reflect.get(target, name);
      // Private fields cannot be reached through a proxy.
      return typeof member === "function" ? member.bind(target) : member;
    },
  });
}

/** The same core, acting for an end user in its namespace. */
export function actingViewOf(core: ClientCore, role: string | readonly string[], endUser: EndUser): ClientCore {
  const { options } = core;
  if (options.acting !== undefined) {
    throw new ConfigurationError("this view already acts for an end user: call actingAs on the original");
  }
  return viewOf(core, { ...options, acting: actingHeader(options.namespace, role, endUser) });
}

/** Runs a call that is made of other calls. These use the given view, so that `close` does not refuse them. */
export function runAsOneCall<T>(core: ClientCore, call: (started: ClientCore) => Promise<T>): Promise<T> {
  return core.work.run(() => call(viewOf(core, core.options, new StartedWork())));
}
