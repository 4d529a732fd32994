/** Completion of SQL. Columns come from the sampled fields, because DESCRIBE would read the whole collection. */

import { expectsTable, qualifier, tables } from "@/sql/scope";
import { quoted } from "@/sql/text";
import { FUNCTIONS, KEYWORDS } from "@/sql/words";
import { collections, fields, type Suggester, type Suggestion } from "./suggestions";

function columns(namespace: string, table: string | undefined): Promise<Suggestion[]> {
  return fields(namespace, collections(namespace).find(({ label }) => label.toLowerCase() === table)?.label, []);
}

export const sqlSuggester: Suggester = {
  async suggest(namespace, text, before) {
    if (expectsTable(before)) return collections(namespace);
    const [read, table] = [tables(text), qualifier(before)];
    if (table !== undefined) return columns(namespace, read.get(table) ?? table);
    const all = await Promise.all(Array.from(new Set(read.values()), (one) => columns(namespace, one)));
    return [
      ...new Map(all.flat().map((one) => [one.label, one])).values(),
      ...KEYWORDS.map((label): Suggestion => ({ label, kind: "Keyword" })),
      ...FUNCTIONS.map((label): Suggestion => ({ label, kind: "Function" })),
      ...collections(namespace),
    ];
  },
  quoted,
};
