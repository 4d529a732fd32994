/** The words of DuckDB's dialect that the editor highlights and completes. */

const list = (words: string) => words.trim().toUpperCase().split(/\s+/);

/** The words that name a table or a column only in quotes. */
export const RESERVED = list(`
  all analyse analyze and anti any array as asc asof asymmetric at authorization between binary both by case cast check
  collate collation column concurrently constraint create cross default deferrable desc describe distinct do else end
  except exists false fetch for foreign freeze from full glob group having ilike in initially inner intersect into is
  isnull join lambda lateral leading left like limit natural not notnull null offset on only or order outer overlaps
  pivot pivot_longer pivot_wider placing positional primary qualify references returning right select semi show similar
  some summarize symmetric table tablesample then to trailing true union unique unpack unpivot using values variadic
  verbose when where window with`);

export const KEYWORDS = [
  ...RESERVED,
  ...list(`
    cube current exclude filter following grouping interval nulls over partition preceding range recursive rollup rows
    tables unbounded`),
];

/** Only the most common ones. */
export const FUNCTIONS = list(`
  abs arg_max arg_min avg coalesce concat count date_diff date_part date_trunc dense_rank epoch first_value greatest
  json_extract json_type lag last_value lead least length lower make_date max median min now nullif quantile_cont rank
  regexp_matches replace round row_number stddev strftime string_agg substring sum try_cast unnest upper`).map((name) =>
  name.toLowerCase(),
);
