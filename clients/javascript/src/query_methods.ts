/** The AQL methods of `ThemisClient`. */

import type { QueryPlan } from "./_generated/models.js";
import type { ClientCore } from "./core.js";
import { checkOptionNames } from "./validation.js";
import { VectorMethods } from "./vector_methods.js";
import * as queries from "./queries.js";
import {
  type PageOptions,
  QUERY_OPTIONS,
  type QueryOptions,
  type QueryParams,
  type QueryResult,
  SCRIPT_OPTIONS,
  type ScriptOptions,
} from "./queries.js";
import { RowIterator } from "./row_iterator.js";

/** The AQL methods of `ThemisClient`. */
export abstract class QueryMethods extends VectorMethods {
  readonly #core: ClientCore;

  /** @internal */
  constructor(core: ClientCore) {
    super(core);
    this.#core = core;
  }

  /**
   * Run an AQL query and return all rows. With `batchSize`, return one page and a `cursor` to the next. Use `stream`
   * for results that do not fit in memory.
   *
   * ```ts
   * const { results } = await client.query<string>("FOR u IN users FILTER u.age > @age RETURN u.name", { age: 25 });
   * ```
   *
   * A read-only query is retried if its response is lost. A query that contains INSERT, UPDATE, REPLACE, REMOVE or
   * UPSERT is never sent twice.
   *
   * @param text The query. Pass values as bind parameters (`@name`); never interpolate them.
   * @param params Bind parameters. The collection parameter `@@name` has the key `@name`.
   * @throws QueryError if the query is invalid, fails or is canceled. The message shows the position.
   */
  async query<T = unknown>(text: string, params: QueryParams = {}, options: PageOptions = {}): Promise<QueryResult<T>> {
    return queries.query<T>(this.#core, text, params, checkOptionNames(options, [...QUERY_OPTIONS, "cursor"]));
  }

  /**
   * Run AQL statements as one serializable transaction, in one request, and return the rows of the last one.
   *
   * ```ts
   * const { results } = await client.runScript<string>(
   *   `LET item = DOCUMENT(stock, @item);
   *    ASSERT(item.n > 0, "sold out");
   *    UPDATE item WITH {n: item.n - 1} IN stock;
   *    INSERT {item: @item} INTO orders RETURN NEW._key`,
   *   { item: "tea" },
   * );
   * ```
   *
   * The server repeats the script after a conflict. If its response is lost, it is resent with the same idempotency
   * key, so it applies once.
   *
   * @param text Statements separated by semicolons: queries, assertions, and LETs that later statements can use.
   * @param params Bind parameters, which all statements share.
   * @throws QueryError if a statement is invalid or fails; nothing is written. An ASSERT has `errorNum` 1593.
   */
  async runScript<T = unknown>(
    text: string,
    params: QueryParams = {},
    options: ScriptOptions = {},
  ): Promise<QueryResult<T>> {
    return queries.runScript<T>(this.#core, text, params, checkOptionNames(options, SCRIPT_OPTIONS));
  }

  /**
   * Run an AQL query and iterate over its rows, fetching `batchSize` rows at a time. Leaving the loop closes the
   * cursor. `timeout` applies to each page.
   */
  stream<T = unknown>(text: string, params: QueryParams = {}, options: QueryOptions = {}): RowIterator<T> {
    return new RowIterator<T>(this.#core, text, params, checkOptionNames(options, QUERY_OPTIONS));
  }

  /**
   * Return the execution plan of a query; its `text` is human-readable. With `profile`, the query is run and each step
   * reports its row count and duration.
   */
  async explain(text: string, params: QueryParams = {}, options: QueryOptions = {}): Promise<QueryPlan> {
    return queries.explain(this.#core, text, params, checkOptionNames(options, QUERY_OPTIONS));
  }
}
