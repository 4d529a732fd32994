/** The vector search method of `ThemisClient`. */

import type { VectorSearchOptions } from "./_generated/methods.js";
import type { VectorMatch } from "./_generated/models.js";
import { PointsMethods } from "./points_methods.js";

/** Searching vectors. */
export abstract class VectorMethods extends PointsMethods {
  /**
   * Find the entities whose vectors are nearest to one, and that meet `filter`: as many as there are up to `k`. What was
   * written before is found. Among very many vectors a few of the nearest may be missed: see `recall`.
   *
   * @param embedding The vector.
   * @throws NamespaceNotFoundError or CollectionNotFoundError if there is nowhere to look.
   */
  override vectorSearch(embedding: ArrayLike<number>, options?: VectorSearchOptions): Promise<VectorMatch[]>;
  /** The same with `k` and `filter` by position: `vectorSearch(embedding, 5, { lang: "de" })`. */
  override vectorSearch(
    embedding: ArrayLike<number>,
    topK?: number,
    filter?: Record<string, unknown>,
    options?: Omit<VectorSearchOptions, "k" | "filter">,
  ): Promise<VectorMatch[]>;
  override async vectorSearch(
    embedding: ArrayLike<number>,
    second?: number | VectorSearchOptions,
    filter?: Record<string, unknown>,
    options?: VectorSearchOptions,
  ): Promise<VectorMatch[]> {
    if (typeof second === "object") {
      return super.vectorSearch(embedding, second);
    }
    return super.vectorSearch(embedding, {
      ...options,
      ...(second !== undefined && { k: second }),
      ...(filter && { filter }),
    });
  }
}
