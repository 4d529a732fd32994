-- ADBC
SELECT oid, typname, typreceive, typsend, typbasetype, typarray FROM pg_catalog.pg_type
WHERE (typreceive != 0 OR typsend != 0) AND typtype NOT IN ('r', 'c') AND typreceive::TEXT != 'array_recv';
SELECT nspname FROM pg_catalog.pg_namespace WHERE nspname !~ '^pg_' AND NOT pg_catalog.pg_is_other_temp_schema(oid);
SELECT c.relname, c.relkind FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = 'public' AND c.relkind = ANY('{"r","v"}');
SELECT a.attname, t.typname, a.atttypmod, t.typinput = 'pg_catalog.array_in'::regproc, t.typnamespace = 11
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_type t ON a.atttypid = t.oid WHERE a.attnum > 0 AND a.attrelid = '"public"."orders"'::text::regclass::oid;
WITH pairs AS (SELECT conname, conrelid, unnest(conkey) AS own, confrelid, unnest(confkey) AS other FROM pg_catalog.pg_constraint WHERE contype = 'f')
SELECT conname, array_agg(a.attname ORDER BY own), array_agg(b.attname ORDER BY other) FROM pairs
JOIN pg_attribute a ON a.attrelid = conrelid AND a.attnum = own JOIN pg_attribute b ON b.attrelid = confrelid AND b.attnum = other GROUP BY conname
UNION ALL
SELECT conname, array_agg(a.attname), NULL FROM pg_constraint CROSS JOIN unnest(conkey) AS number JOIN pg_attribute a ON a.attnum = number AND a.attrelid = conrelid
WHERE contype IN ('c', 'u', 'p') AND connamespace = 2200 GROUP BY conname;
SELECT tablename, attname, null_frac, avg_width, n_distinct FROM pg_stats WHERE schemaname = 'public';

-- IMPORT FOREIGN SCHEMA
SELECT relname, attname, format_type(atttypid, atttypmod), attnotnull, attgenerated, pg_get_expr(adbin, adrelid), collname, s.nspname
FROM pg_class c JOIN pg_namespace n ON relnamespace = n.oid LEFT JOIN pg_attribute a ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
LEFT JOIN pg_attrdef d ON adrelid = c.oid AND adnum = attnum LEFT JOIN pg_collation l ON l.oid = attcollation LEFT JOIN pg_namespace s ON s.oid = collnamespace
WHERE c.relkind IN ('r', 'v', 'f', 'm', 'p') AND n.nspname = 'public' AND NOT c.relispartition ORDER BY c.relname, a.attnum;

-- JDBC
SELECT (keys).x, (keys).n, relname FROM (SELECT information_schema._pg_expandarray(indkey) AS keys, relname FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE relnamespace = 2200) k;
SELECT t.typname, t.typinput = 'pg_catalog.array_in'::regproc, path.place FROM pg_catalog.pg_type t
LEFT JOIN (SELECT n.oid, s.place FROM pg_namespace n JOIN (SELECT place, (current_schemas(false))[place] AS nspname
  FROM generate_series(1, array_upper(current_schemas(false), 1)) AS s(place)) s USING (nspname)) path ON path.oid = t.typnamespace WHERE t.typname IN ('jsonb', '_int8');
SELECT nspname FROM pg_namespace WHERE nspname <> 'pg_toast' AND (nspname !~ '^pg_temp_' OR nspname = (pg_catalog.current_schemas(true))[1]);
SELECT a.attname, information_schema._pg_char_max_length(a.atttypid, a.atttypmod), information_schema._pg_numeric_precision(a.atttypid, a.atttypmod),
  information_schema._pg_numeric_scale(a.atttypid, a.atttypmod), pg_get_serial_sequence('orders', a.attname) FROM pg_attribute a WHERE attrelid = 'orders'::regclass AND attnum > 0;
