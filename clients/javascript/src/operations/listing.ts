/**
 * An async iterator over the entities of a collection.
 *
 * The cursor is a position in key order, so the server keeps no state and stopping early leaks nothing.
 */

import type { EntityList } from "../_generated/models.js";
import { isEntityList } from "../_generated/shapes.js";
import { READ_OPTIONS } from "../base/option_names.js";
import { checkName, checkOptionNames, invalidArgument } from "../base/validation.js";
import { invoke, limitsOf, namespaceOf } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { NamespaceOption, ReadOptions } from "../core/options.js";
import { Urn } from "../keys/urn.js";
import type { Document } from "./entities.js";
import { PageBuffer } from "./paging.js";
import { withKey } from "./system_attributes.js";

const PAGE_SIZE_MAX = 1000;

/** Options of `iterate`. */
export interface ListOptions extends ReadOptions {
  /** Entities per request, from 1 to 1,000. Default: 500. */
  readonly pageSize?: number;
  /** "version" omits the documents. */
  readonly include?: "doc" | "version";
  /** The `cursor` of an earlier iterator to resume from. */
  readonly cursor?: string;
}

/** Validates the options, and returns a function that fetches the page at a cursor. */
export function pageFetcher(
  core: ClientCore,
  collection: string,
  options: ListOptions & NamespaceOption,
): (cursor: string | null) => Promise<EntityList> {
  checkOptionNames(options, [...READ_OPTIONS, "namespace", "pageSize", "include", "cursor"]);
  const { pageSize = 500, include = "doc", cursor } = options;
  if (!Number.isSafeInteger(pageSize) || pageSize < 1 || pageSize > PAGE_SIZE_MAX) {
    throw invalidArgument("pageSize", `an integer from 1 to ${String(PAGE_SIZE_MAX)}`, pageSize);
  }
  if (!["doc", "version"].includes(include)) {
    throw invalidArgument("include", '"doc" or "version"', include);
  }
  if (typeof (cursor ?? "") !== "string" || /\p{Surrogate}/u.test(cursor ?? "")) {
    throw invalidArgument("cursor", "the cursor of an earlier iterator", cursor);
  }
  limitsOf(core, options);
  core.options.read.withOverrides(options);
  namespaceOf(core, options.namespace);
  const path = { collection: checkName(collection, "collection") };
  const query = { limit: pageSize, ...(include === "doc" ? {} : { include }) };
  const fetch = (from: string | undefined): Promise<EntityList> =>
    invoke(core, "listEntities", isEntityList, options, { path, query: { ...query, cursor: from } });
  return (from) => ((from ?? undefined) === cursor ? core.work.run(() => fetch(cursor)) : fetch(from ?? undefined));
}

/** An entity of a listing. */
export interface ListedEntity<T = Document> {
  /** The entity's URN. */
  readonly urn: Urn;
  /** The entity's version. */
  readonly version: number;
  /** The name that it was stored under; null if it has none. */
  readonly name: string | null;
  /** The document; null with `include: "version"`. */
  readonly doc: T | null;
}

/** Iterates over entities in UUID order, fetching pages on demand. */
export class EntityIterator<T = Document> implements AsyncIterableIterator<ListedEntity<T>> {
  readonly #pages: PageBuffer<ListedEntity<T>>;
  #cursor: string | null;

  /** @internal */
  constructor(fetch: (cursor: string | null) => Promise<EntityList>, cursor: string | null) {
    this.#cursor = cursor;
    this.#pages = new PageBuffer(async () => {
      const { items, cursor: next = null } = await fetch(this.#cursor);
      const entities = items.map(toListedEntity) as ListedEntity<T>[];
      if (this.#pages.isOpen) {
        this.#cursor = next;
      }
      return { items: entities, isLast: next === null };
    });
  }

  /**
   * The cursor of the next page; null before the first and after the last. Pass it to `iterate(name, { cursor })` to
   * resume.
   */
  get cursor(): string | null {
    return this.#cursor;
  }

  /** Return the next entity. Concurrent calls resolve in order. */
  next(): Promise<IteratorResult<ListedEntity<T>, undefined>> {
    return this.#pages.next();
  }

  /** End the iteration. */
  close(): void {
    this.#pages.close();
  }

  /** Close the iterator when a `for await` loop exits early. */
  return(): Promise<IteratorResult<ListedEntity<T>, undefined>> {
    this.close();
    return Promise.resolve({ done: true, value: undefined });
  }

  /** The iterator itself. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Calls `close` at the end of the `await using` scope. */
  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }
}

function toListedEntity({ urn: text, version, name, doc }: EntityList["items"][number]): ListedEntity {
  const urn = Urn.parse(text);
  return { urn, version, name: name ?? null, doc: withKey(doc ?? null, name ?? urn.uuid, version) };
}
