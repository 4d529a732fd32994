/** The entry point of the package. */

import { ConfigurationError } from "../base/errors.js";
import { checkOptionNames, typeTag } from "../base/validation.js";
import { type ClientOptions, defaultToken, defaultUrls } from "../core/options.js";
import { attachDirectory } from "../platform/local_directory.js";
import { createCore } from "./client.js";
import { Database } from "./database.js";
import { isPath, mergeOptions, parseUrls } from "./target.js";

/** Options of `connect`. Durations are in milliseconds. */
export type ConnectOptions = Pick<
  ClientOptions,
  | "namespace"
  | "token"
  | "user"
  | "password"
  | "tls"
  | "timeout"
  | "consistency"
  | "maxLagMs"
  | "datacenter"
  | "rack"
  | "discover"
  | "hooks"
  | "poolSize"
  | "retry"
  | "transport"
  | "parseDecimal"
>;

const CONNECT_OPTIONS: readonly (keyof ConnectOptions)[] = [
  "namespace",
  "token",
  "user",
  "password",
  "tls",
  "timeout",
  "consistency",
  "maxLagMs",
  "datacenter",
  "rack",
  "discover",
  "hooks",
  "poolSize",
  "retry",
  "transport",
  "parseDecimal",
];

/**
 * Connect to a database.
 *
 * ```ts
 * const db = connect("https://db.example/shop", { token });
 * const local = connect("./data");
 * ```
 *
 * A URL sends nothing until the first call. A directory starts a durable node there, or joins the one that is running,
 * and blocks until it serves. That needs `themis-server` on the PATH or in THEMIS_SERVER, and the node stops with its
 * last user.
 *
 * @param target `http(s)://[user:password@]host[:port][,host:port...][/namespace]`, several such URLs, or a path that
 * starts with `.`, `/` or `~`. Default: THEMIS_URL, else `http://127.0.0.1:8080`.
 * @param options Credentials, limits and defaults.
 * @throws ConfigurationError if the target or an option is invalid, or the node of a directory does not start.
 */
export function connect(target?: string | URL | readonly (string | URL)[], options?: ConnectOptions): Database;
/** Connect to THEMIS_URL, else to `http://127.0.0.1:8080`. */
export function connect(options: ConnectOptions): Database;
export function connect(target: unknown = defaultUrls().urls, options?: ConnectOptions): Database {
  if (typeTag(target) === "Object" && options === undefined) {
    return connect(undefined, target as ConnectOptions);
  }
  const given = checkOptionNames(options ?? {}, CONNECT_OPTIONS);
  if (given.transport !== undefined && (given.tls ?? given.poolSize) !== undefined) {
    throw new ConfigurationError("tls and poolSize do not apply to a custom transport: configure that instead");
  }
  if (!isPath(target)) {
    return open(mergeOptions(parseUrls(target), given), defaultToken, () => Promise.resolve());
  }
  const { url, detach } = attachDirectory(target);
  try {
    // THEMIS_TOKEN is meant for another server.
    return open({ ...given, endpoints: [url] }, () => undefined, detach);
  } catch (error) {
    void detach();
    throw error;
  }
}

function open(
  options: Partial<ClientOptions>,
  fallbackToken: typeof defaultToken,
  detach: () => Promise<void>,
): Database {
  const core = createCore(options, fallbackToken);
  return new Database(core, async () => {
    core.work.checkMayDrain();
    await core.close().finally(detach);
  });
}
