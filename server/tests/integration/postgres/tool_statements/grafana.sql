-- The query builder
SELECT current_setting('server_version_num')::int / 10000 AS major;
SELECT extversion FROM pg_extension WHERE extname = 'timescaledb';
SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name NOT IN ('information_schema', 'pg_catalog', 'pg_toast');
SELECT CASE WHEN quote_ident(t.table_schema) IN (
    SELECT CASE WHEN trim(path[at]) = '"$user"' THEN user ELSE trim(path[at]) END
    FROM generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1),
                         array_upper(string_to_array(current_setting('search_path'), ','), 1)) AS at,
         string_to_array(current_setting('search_path'), ',') path)
  THEN quote_ident(t.table_name) ELSE quote_ident(t.table_schema) || '.' || quote_ident(t.table_name) END AS "table"
FROM information_schema.tables t WHERE quote_ident(t.table_schema) NOT IN ('information_schema', 'pg_catalog')
ORDER BY CASE WHEN t.table_schema IN (SELECT unnest(current_schemas(false))) THEN 0 ELSE 1 END, 1;
SELECT quote_ident(column_name) AS "column", data_type AS "type" FROM information_schema.columns
WHERE CASE WHEN array_length(parse_ident('public.orders'), 1) = 2
  THEN quote_ident(table_schema) = (parse_ident('public.orders'))[1] AND quote_ident(table_name) = (parse_ident('public.orders'))[2]
  ELSE quote_ident(table_name) = 'public.orders' AND table_schema = ANY (current_schemas(false)) END;
SELECT table_name FROM information_schema.tables t WHERE table_schema IN (
  SELECT unnest(string_to_array(setting, ', ')) FROM pg_settings WHERE name = 'search_path')
AND EXISTS (SELECT 1 FROM information_schema.columns c WHERE (c.table_schema, c.table_name) = (t.table_schema, t.table_name)
            AND udt_name IN ('timestamptz', 'timestamp'));

-- Its macros for time series
SELECT floor(extract(epoch FROM seen) / 300) * 300 AS "time", avg(credit) AS credit FROM "user"
WHERE seen BETWEEN '2024-03-01T00:00:00Z' AND '2024-03-31T23:59:59.999Z' GROUP BY 1 ORDER BY 1;
SELECT extract(epoch FROM seen) AS "time", "group" AS metric, credit FROM "user" WHERE seen >= to_timestamp(1709251200) ORDER BY 1 LIMIT 50;
SELECT floor((n) / 2) * 2 AS "time", count(*) FROM orders WHERE n >= 1 AND n <= 5 AND customer IN ('ann', 'bo') GROUP BY 1 ORDER BY 1;
SELECT DISTINCT quote_literal("group") FROM "user" WHERE "group" IS NOT NULL ORDER BY 1 LIMIT 100;
