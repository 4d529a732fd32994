import { isEmbedding } from "@/values/embeddings";
import type { Target } from "@/values/references";
import { rowsOf } from "./rows";

/** The key and the embedding of a stored document. Throws if it has none. */
export async function storedEmbedding({ namespace, collection, key }: Target, attribute: string, signal: AbortSignal) {
  const query = "LET d = DOCUMENT(@id) RETURN [d._key, d[@attribute]]";
  const params = { id: `${collection}/${key}`, attribute };
  const [[own, embedding] = []] = await rowsOf<unknown[]>(namespace, { query, params }, signal);
  if (!isEmbedding(attribute, embedding)) throw new Error(`The stored document has no embedding in ${attribute}.`);
  return { own, embedding };
}
