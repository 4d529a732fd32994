-- Sync
SELECT n.nspname AS "schema", c.relname AS "name", CASE c.relkind WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW' ELSE NULL END AS "type",
  d.description, s.n_live_tup >= 0 AS is_counted
FROM pg_catalog.pg_class AS c INNER JOIN pg_catalog.pg_namespace AS n ON c.relnamespace = n.oid
LEFT JOIN pg_catalog.pg_description AS d ON c.oid = d.objoid AND d.objsubid = 0 AND d.classoid = 'pg_class'::regclass
LEFT JOIN pg_stat_user_tables AS s ON n.nspname = s.schemaname AND c.relname = s.relname
WHERE n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' AND c.relkind IN ('r', 'p', 'v', 'f', 'm') ORDER BY "type", "schema", "name";
WITH rights AS (
  SELECT NULL AS role, t.schemaname AS schema, t.objectname AS "table",
    pg_catalog.has_any_column_privilege(current_user, '"' || replace(t.schemaname, '"', '""') || '"."' || replace(t.objectname, '"', '""') || '"', 'select') AS can_select,
    pg_catalog.has_any_column_privilege(current_user, format('%I.%I', t.schemaname, t.objectname), 'update') AS can_update,
    pg_catalog.has_table_privilege(current_user, format('%I.%I', t.schemaname, t.objectname), 'delete') AS can_delete
  FROM (SELECT schemaname, tablename AS objectname FROM pg_catalog.pg_tables UNION SELECT schemaname, viewname FROM pg_catalog.pg_views
        UNION SELECT schemaname, matviewname FROM pg_catalog.pg_matviews) t
  WHERE t.schemaname !~ '^pg_' AND t.schemaname <> 'information_schema' AND pg_catalog.has_schema_privilege(current_user, t.schemaname, 'usage'))
SELECT r.* FROM rights r;
SELECT c.column_name AS name, CASE WHEN c.udt_schema IN ('public', 'pg_catalog') THEN format('%s', c.udt_name) ELSE format('"%s"."%s"', c.udt_schema, c.udt_name) END AS kind,
  c.ordinal_position - 1 AS position, c.table_name, keyed.column_name IS NOT NULL AS "pk?",
  col_description(CAST(CAST(format('%I.%I', CAST(c.table_schema AS text), CAST(c.table_name AS text)) AS regclass) AS oid), c.ordinal_position) AS remark,
  (column_default IS NULL OR lower(column_default) = 'null') AND is_nullable = 'NO'
    AND NOT (column_default IS NOT NULL AND column_default LIKE '%nextval(%' OR is_identity <> 'NO') AS required,
  column_default, is_generated = 'ALWAYS' AS generated
FROM information_schema.columns AS c LEFT JOIN (
  SELECT t.table_schema, t.table_name, k.column_name FROM information_schema.table_constraints AS t
  JOIN information_schema.key_column_usage AS k USING (constraint_name, table_schema, table_name) WHERE t.constraint_type = 'PRIMARY KEY'
) AS keyed ON c.table_schema = keyed.table_schema AND c.table_name = keyed.table_name AND c.column_name = keyed.column_name
WHERE c.table_schema !~ '^information_schema|catalog_history|pg_'
UNION ALL
SELECT a.attname, format('%s', t.typname), a.attnum - 1, r.relname, false, col_description(r.oid, a.attnum), false, NULL, false
FROM pg_catalog.pg_class AS r JOIN pg_catalog.pg_attribute AS a ON a.attrelid = r.oid JOIN pg_catalog.pg_type AS t ON t.oid = a.atttypid
WHERE r.relkind = 'm' AND a.attnum >= 1 ORDER BY table_name, position;
SELECT child.relname, own.attname, parent.relname, other.attname FROM pg_constraint AS k
JOIN pg_class AS child ON k.conrelid = child.oid JOIN pg_attribute AS own ON k.conrelid = own.attrelid
JOIN pg_class AS parent ON k.confrelid = parent.oid JOIN pg_attribute AS other ON k.confrelid = other.attrelid
WHERE k.contype = 'f'::char AND own.attnum = ANY(k.conkey) AND other.attnum = ANY(k.confkey);
SELECT x.relname, trim(BOTH '"' FROM pg_catalog.pg_get_indexdef(x.indexrelid, x.place, false)) FROM (
  SELECT c.relname, i.indexrelid, (information_schema._pg_expandarray(i.indkey)).n AS place
  FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_index AS i ON c.oid = i.indrelid
  WHERE pg_catalog.pg_get_expr(i.indpred, i.indrelid) IS NULL AND c.relnamespace = 'public'::regnamespace) AS x WHERE x.place = 1;
SELECT nspname, typname FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace WHERE t.oid IN (SELECT DISTINCT enumtypid FROM pg_enum);
SELECT TRUE AS "_" FROM "public"."orders" WHERE 1 <> 1 LIMIT 0;
SELECT substring("public"."customers"."name", 1, 1234) AS "substring1" FROM "public"."customers" LIMIT 10000;

-- Questions
SELECT CAST(date_trunc('month', "public"."orders"."placed") AS date) AS "placed", sum("public"."orders"."total") AS "sum" FROM "public"."orders"
GROUP BY CAST(date_trunc('month', "public"."orders"."placed") AS date) ORDER BY CAST(date_trunc('month', "public"."orders"."placed") AS date) ASC;
SELECT (date_trunc('week', (seen + INTERVAL '1 day')) + INTERVAL '-1 day') AS week, count(*) FROM "user"
WHERE seen < date_trunc('day', (now() + INTERVAL '-30 day')) GROUP BY (date_trunc('week', (seen + INTERVAL '1 day')) + INTERVAL '-1 day');
SELECT coalesce(nullif(((CAST(extract(dow FROM seen) AS integer) + 1) % 7), 0), 7), CAST(extract(quarter FROM seen) AS integer),
  CAST(extract(year FROM age(date_trunc('day', seen), date_trunc('day', CAST('2020-02-29' AS timestamp)))) AS integer),
  CAST(trunc(extract(epoch FROM seen) - extract(epoch FROM CAST('2024-01-01' AS timestamp))) AS integer) / 3600,
  timezone('Asia/Tokyo', seen) FROM "user";
SELECT floor((total / 2.0)) * 2.0 AS bin, count(DISTINCT customer), percentile_cont(0.5) WITHIN GROUP (ORDER BY n),
  CAST(sum(CASE WHEN paid = TRUE THEN 1 ELSE 0.0 END) AS double precision) / nullif(CAST(count(*) AS double precision), 0.0) AS share
FROM orders GROUP BY floor((total / 2.0)) * 2.0 ORDER BY floor((total / 2.0)) * 2.0 ASC;
SELECT "Customers".name, sum(sum(o.n)) OVER (ORDER BY "Customers".name ASC ROWS UNBOUNDED PRECEDING) FROM orders AS o
LEFT JOIN customers AS "Customers" ON o.customer = "Customers"._key WHERE lower("Customers".name) LIKE '%an%' GROUP BY "Customers".name;
SELECT (address #>> (ARRAY['city']::text[]))::text, (address #>> (ARRAY['floor']::text[]))::decimal, substring("group" FROM '[a-f]+'),
  split_part("group", 't', 1), length(CAST(address AS text)) FROM "user";
