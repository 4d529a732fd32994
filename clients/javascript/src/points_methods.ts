/** The time series methods of `ThemisClient` that take more than one operation. */

import type { QueryPointsOptions } from "./_generated/methods.js";
import type { SeriesFound } from "./_generated/models.js";
import { CatalogueMethods } from "./catalogue.js";
import type { Core } from "./core.js";
import * as points from "./points.js";
import type { AppendPointsOptions, SeriesPoint, PointColumns } from "./points.js";

type Given = Iterable<SeriesPoint> | PointColumns;

/** Appending points, and asking for them. */
export abstract class PointsMethods extends CatalogueMethods {
  readonly #core: Core;

  /** @internal */
  constructor(core: Core) {
    super(core);
    this.#core = core;
  }

  /**
   * Append points to time series; returns how many.
   *
   * ```ts
   * await client.appendPoints("cpu", [{ time: new Date(), usage: 12.5 }], { tags: { host: "a" } });
   * await client.appendPoints("cpu", { time: times, host: hosts, usage: values }, { tags: ["host"] });
   * ```
   *
   * A series is made with its first points, and so is the collection. Points may come late, and in any order. Of the same
   * series and time the last value of each field counts, so appending them again changes nothing. Many points go in several
   * requests; when one fails, those before it are written.
   *
   * @param collection A collection of model timeseries.
   * @param given Rows, or columns of one length. Values are numbers, texts or booleans; null where a point has none.
   * @throws ConfigurationError for what are no points.
   */
  appendPoints(
    collection: string,
    given: Iterable<SeriesPoint> | PointColumns,
    options?: AppendPointsOptions,
  ): Promise<number>;
  /** The same in another namespace than the client's: `appendPoints("metrics", "cpu", points, { tags })`. */
  appendPoints(
    namespace: string,
    collection: string,
    given: Iterable<SeriesPoint> | PointColumns,
    options?: Omit<AppendPointsOptions, "namespace">,
  ): Promise<number>;
  async appendPoints(
    first: string,
    second: string | Given,
    third?: Given | AppendPointsOptions,
    options?: AppendPointsOptions,
  ): Promise<number> {
    return typeof second === "string"
      ? points.appendPoints(this.#core, second, third as Given, { ...options, namespace: first })
      : points.appendPoints(this.#core, first, second, (third ?? {}) as AppendPointsOptions);
  }

  /**
   * Read the points of all series that have `tags`, as they are, or with `aggregates` one point for each window of
   * `every`. What was written before is found.
   *
   * @param collection A collection of model timeseries.
   * @throws NamespaceNotFoundError, CollectionNotFoundError or ModelMismatchError if there is no such collection.
   */
  override queryPoints(collection: string, options?: QueryPointsOptions): Promise<SeriesFound[]>;
  /** The same in another namespace than the client's: `queryPoints("metrics", "cpu", { every, aggregates })`. */
  override queryPoints(
    namespace: string,
    collection: string,
    options?: Omit<QueryPointsOptions, "namespace">,
  ): Promise<SeriesFound[]>;
  override async queryPoints(
    first: string,
    second?: string | QueryPointsOptions,
    options?: QueryPointsOptions,
  ): Promise<SeriesFound[]> {
    return typeof second === "string"
      ? super.queryPoints(second, { ...options, namespace: first })
      : super.queryPoints(first, second);
  }
}
