-- Npgsql, when it connects
SELECT n.nspname, t.typname, t.oid, t.typrelid, t.typbasetype, CASE WHEN p.proname = 'array_recv' THEN 'a' ELSE t.typtype END AS kind,
  CASE WHEN p.proname = 'array_recv' THEN t.typelem WHEN t.typtype = 'r' THEN rngsubtype ELSE 0 END AS element,
  CASE WHEN p.proname IN ('array_recv', 'oidvectorrecv') THEN 3 WHEN t.typtype = 'r' THEN 2 WHEN t.typtype = 'd' THEN 1 ELSE 0 END AS place
FROM pg_type AS t JOIN pg_namespace AS n ON (n.oid = t.typnamespace) JOIN pg_proc AS p ON p.oid = t.typreceive
LEFT OUTER JOIN pg_class AS c ON (c.oid = t.typrelid) LEFT OUTER JOIN pg_type AS e ON (e.oid = t.typelem) LEFT OUTER JOIN pg_range ON (pg_range.rngtypid = t.oid)
WHERE t.typtype IN ('b', 'r', 'e', 'd') AND e.typtype IS DISTINCT FROM 'c' OR (t.typtype = 'c' AND c.relkind = 'c') OR (t.typname IN ('record', 'void') AND t.typtype = 'p')
ORDER BY place, t.oid;
SELECT t.typname, CASE WHEN t.typtype = 'm' THEN (SELECT rngtypid FROM pg_range WHERE rngmultitypid = t.oid) WHEN t.typtype = 'd' THEN t.typbasetype END FROM pg_type t WHERE t.typtype IN ('m', 'd');
SELECT t.oid, a.attname, a.atttypid FROM pg_type AS t JOIN pg_class AS c ON (c.oid = t.typrelid) JOIN pg_attribute AS a ON (a.attrelid = t.typrelid)
WHERE t.typtype = 'c' AND c.relkind = 'c' AND attnum > 0 AND NOT attisdropped ORDER BY t.oid, a.attnum;
SELECT pg_type.oid, enumlabel FROM pg_enum JOIN pg_type ON pg_type.oid = enumtypid ORDER BY oid, enumsortorder;
SELECT pg_advisory_unlock_all();

-- The navigator
select character_set_name from INFORMATION_SCHEMA.character_sets;
select TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE from INFORMATION_SCHEMA.tables where TABLE_SCHEMA not in ('information_schema', 'pg_catalog') order by 1, 2;
select COLUMN_NAME, ORDINAL_POSITION, IS_NULLABLE, case when (DATA_TYPE like '%unsigned%') then DATA_TYPE || '!' else DATA_TYPE end as DATA_TYPE
from INFORMATION_SCHEMA.columns where TABLE_SCHEMA = 'public' and TABLE_NAME = 'orders' order by TABLE_SCHEMA, TABLE_NAME, ORDINAL_POSITION;
select parent.COLUMN_NAME, child.TABLE_NAME, child.COLUMN_NAME, child.ORDINAL_POSITION, r.CONSTRAINT_SCHEMA || '_' || child.TABLE_NAME || '_' || r.CONSTRAINT_NAME
from (select distinct constraint_schema, constraint_name, unique_constraint_schema, unique_constraint_name from INFORMATION_SCHEMA.REFERENTIAL_CONSTRAINTS) r
inner join INFORMATION_SCHEMA.KEY_COLUMN_USAGE child on r.CONSTRAINT_SCHEMA = child.CONSTRAINT_SCHEMA and r.CONSTRAINT_NAME = child.CONSTRAINT_NAME
inner join INFORMATION_SCHEMA.KEY_COLUMN_USAGE parent on r.UNIQUE_CONSTRAINT_NAME = parent.CONSTRAINT_NAME
where parent.TABLE_NAME = 'customers' and parent.ORDINAL_POSITION = child.ORDINAL_POSITION;
select k.CONSTRAINT_SCHEMA || '_' || k.CONSTRAINT_NAME, c.COLUMN_NAME, case when k.CONSTRAINT_TYPE = 'PRIMARY KEY' then 'Y' else 'N' end
from INFORMATION_SCHEMA.table_constraints k inner join INFORMATION_SCHEMA.key_column_usage c on k.CONSTRAINT_NAME = c.CONSTRAINT_NAME and k.TABLE_NAME = c.TABLE_NAME
where k.TABLE_SCHEMA = 'public' and k.CONSTRAINT_TYPE in ('PRIMARY KEY', 'UNIQUE') order by k.CONSTRAINT_SCHEMA || '_' || k.CONSTRAINT_NAME, c.ORDINAL_POSITION;

-- Folded queries
select "$Table"."n" as "n", "$Table"."total" as "total" from "public"."orders" "$Table" order by "$Table"."n" limit 4096;
select "_"."customer", "_"."a0" from (select "rows"."customer" as "customer", sum(cast("rows"."n" as decimal)) as "a0",
  count(distinct("rows"."paid")) + max(case when "rows"."paid" is null then 1 else 0 end) as "a1"
  from (select "_"."customer", "_"."n", "_"."paid" from "public"."orders" "_" where "_"."placed" < timestamp '2024-01-05 00:00:00') "rows" group by "customer") "_"
where not "_"."a0" is null limit 1000001;
