/** The methods of `ThemisClient` for collections and the cluster that take more than one operation. */

import { type AlterCollectionOptions, type AlterNamespaceOptions, OperationMethods } from "./_generated/methods.js";
import type { Topology } from "./_generated/models.js";
import { ChangeFeed, type ChangeFeedOptions } from "./changes.js";
import * as cluster from "./cluster.js";
import type { Core } from "./core.js";
import type { Document } from "./entities.js";
import type { ValueFormats } from "./formats.js";
import { EntityIterator, type ListOptions, pageFetcher } from "./listing.js";
import type { CallOptions, NamespaceOption, WriteOptions } from "./options.js";

/** Options of a namespace; what is not named stays as it is, or as the server is configured in a new one. */
export type NamespaceSettings = Omit<AlterNamespaceOptions, keyof WriteOptions>;

/** Options of a collection; what is not named stays as it is, or as by default in a new one. */
export type CollectionSettings = Omit<AlterCollectionOptions, keyof (WriteOptions & NamespaceOption)>;

/** What `ThemisClient` can do with collections, namespaces and the cluster. */
export abstract class CatalogueMethods extends OperationMethods {
  readonly #core: Core;

  /** @internal */
  constructor(core: Core) {
    super(core);
    this.#core = core;
  }

  /** The endpoints that the client was made with. */
  get endpoints(): string[] {
    return this.#core.options.endpoints.map((endpoint) => endpoint.url);
  }

  /** The namespace of calls that name none. */
  get namespace(): string {
    return this.#core.options.namespace;
  }

  /** How many requests of one batch it sends at once. */
  get parallel(): number {
    return this.#core.options.parallel;
  }

  /**
   * How it writes datetimes and decimals.
   *
   * @internal
   */
  get formats(): ValueFormats {
    return this.#core.options.formats;
  }

  /**
   * All entities of a collection in the order of their uuids; `timeout` is for each page.
   *
   * No snapshot: what is there from beginning to end is seen exactly once, what is written meanwhile may be or not.
   */
  iterate<T = Document>(collection: string, options: ListOptions & NamespaceOption = {}): EntityIterator<T> {
    return new EntityIterator<T>(pageFetcher(this.#core, collection, options), options.cursor ?? null);
  }

  /**
   * Iterate over the changes to a collection: at least once, and in order for each entity.
   *
   * A put that was overwritten before it is read is skipped in favor of the later change, unless the collection has
   * the option `changeImages`. Then every revision arrives in commit order, also for an array of such collections.
   * The first request is sent by `open` or the first iteration.
   *
   * @throws PositionExpiredError when the feed cannot continue without a gap; start over with `since: "start"`.
   */
  changes<T = Document>(
    collection: string | readonly string[],
    options: ChangeFeedOptions & NamespaceOption = {},
  ): ChangeFeed<T> {
    return new ChangeFeed<T>(this.#core, collection, options);
  }

  /** Nodes, shards and the token table, as a node knows them now. */
  async topology(options: CallOptions = {}): Promise<Topology> {
    return cluster.topology(this.#core, options);
  }

  /** Ask one node (any, or the one named) whether it takes requests: that it does not is an answer, and no error. */
  async health(options: cluster.HealthOptions = {}): Promise<cluster.NodeHealth> {
    return cluster.health(this.#core, options);
  }

  /** The metrics of one node, in Prometheus' text format. */
  async metrics(options: CallOptions = {}): Promise<string> {
    return cluster.metrics(this.#core, options);
  }
}
