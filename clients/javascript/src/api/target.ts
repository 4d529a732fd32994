/** Parses the URLs that `connect` takes. Errors never quote them, because they may contain a password. */

import { ConfigurationError } from "../base/errors.js";
import type { ClientOptions } from "../core/options.js";

/** The options that URLs can set. */
export type UrlOptions = Partial<Pick<ClientOptions, "endpoints" | "namespace" | "user" | "password">>;

const URL_FORM = /^(https?):\/\/(?:([^:/?#]*):([^/?#]*)@)?([^@/?#]+)(?:\/([^@/?#]+))?\/?$/i;
const HOST = /^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d+)?$/i;

/** Whether a target names a directory. */
export function isPath(target: unknown): target is string | URL {
  return target instanceof URL
    ? target.protocol === "file:"
    : typeof target === "string" && /^(?:[./~]|[a-z]:[/\\])/i.test(target);
}

/** The endpoints, the namespace and the credentials of one or more URLs. Throws ConfigurationError. */
export function parseUrls(target: unknown): UrlOptions {
  const urls = [target].flat().flatMap((text) => String(text).split(/,(?=[\s"']*https?:\/\/)/i));
  const endpoints: string[] = [];
  let options: UrlOptions = {};
  for (const url of urls) {
    // Some .env loaders keep the quotes around a value.
    const [, scheme, user, password, list = "", namespace] =
      URL_FORM.exec(url.replace(/^[\s"']+|[\s"',]+$/g, "")) ?? [];
    const hosts = list.split(/, */);
    if (scheme === undefined || !hosts.every((host) => HOST.test(host))) {
      throw new ConfigurationError(
        "the target must be http(s)://[user:password@]host[:port][,host:port...][/namespace] without a query, " +
          'or a directory such as "./data"; percent-encode special characters in a password',
      );
    }
    endpoints.push(...hosts.map((host) => `${scheme}://${host}`));
    options = mergeOptions(options, { namespace, user: decoded(user), password: decoded(password) });
  }
  return { ...options, endpoints };
}

/** Adds the defined members of `other`, and refuses those that contradict `options`. */
export function mergeOptions<O extends object>(options: O, other: object): O {
  const defined = Object.entries<unknown>({ ...other }).filter(([, value]) => value !== undefined);
  for (const [name, value] of defined) {
    if (((options as Record<string, unknown>)[name] ?? value) !== value) {
      throw new ConfigurationError(`the URLs and options disagree about the ${name}: give it once`);
    }
  }
  return { ...options, ...Object.fromEntries(defined) };
}

function decoded(text: string | undefined): string | undefined {
  try {
    return text === undefined ? undefined : decodeURIComponent(text);
  } catch {
    throw new ConfigurationError('the user or password of the URL has an invalid escape: write "%" as "%25"');
  }
}
