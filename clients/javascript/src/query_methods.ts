/** The AQL methods of `ThemisClient`. */

import type { QueryPlan } from "./_generated/models.js";
import type { Core } from "./core.js";
import { VectorMethods } from "./vector_methods.js";
import * as queries from "./queries.js";
import type { PageOptions, QueryOptions, QueryParams, QueryResult } from "./queries.js";
import { RowIterator } from "./rows.js";

/** Asking over collections, and changing what is found. */
export abstract class QueryMethods extends VectorMethods {
  readonly #core: Core;

  /** @internal */
  constructor(core: Core) {
    super(core);
    this.#core = core;
  }

  /**
   * Ask in AQL, or change data: all rows, within the `timeout` of this call; with `batchSize` the first ones, and a
   * `cursor` that the same call takes to go on. What does not fit into memory is for `stream`.
   *
   * ```ts
   * const { results } = await client.query<string>("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
   * ```
   *
   * A query without INSERT, UPDATE, REPLACE, REMOVE and UPSERT only reads, and is asked again when its answer is lost;
   * others are never sent twice.
   *
   * @param text The query. Values belong into its parameters, `@name`, never into the text.
   * @param params The values of its parameters; the name of a collection, `@@name`, is under `@name`.
   * @throws QueryError when it is wrong, breaks off or is stopped; the message shows where.
   */
  async query<T = unknown>(text: string, params: QueryParams = {}, options: PageOptions = {}): Promise<QueryResult<T>> {
    return queries.query<T>(this.#core, text, params, options);
  }

  /**
   * Ask in AQL for any number of rows: they are fetched while a `for await` loop takes them, and the query ends when the
   * loop is left. `timeout` is for each page, of `batchSize` rows.
   */
  stream<T = unknown>(text: string, params: QueryParams = {}, options: QueryOptions = {}): RowIterator<T> {
    return new RowIterator<T>(this.#core, text, params, options);
  }

  /**
   * Ask how a query would be carried out; `text` of the plan is for people. With `profile` the query is run, and each step
   * says how many rows it gave and how long it took.
   */
  async explain(text: string, params: QueryParams = {}, options: QueryOptions = {}): Promise<QueryPlan> {
    return queries.explain(this.#core, text, params, options);
  }
}
