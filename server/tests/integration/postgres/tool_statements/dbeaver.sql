SELECT current_schema(), session_user, current_database();
SELECT d.oid, d.datname, d.datistemplate, d.datallowconn, d.datconnlimit, d.datcollate, pg_encoding_to_char(d.encoding), d.datacl
FROM pg_catalog.pg_database d WHERE 1 = 1 AND datname = 'shop';
SELECT name, setting, reset_val, vartype FROM pg_catalog.pg_settings WHERE name IN ('standard_conforming_strings', 'search_path');
SELECT string_agg(word, ',' ORDER BY word) FROM pg_catalog.pg_get_keywords() WHERE word <> ALL ('{abs,all,and}'::text[]);
SELECT n.oid, n.* FROM pg_catalog.pg_namespace n
LEFT OUTER JOIN pg_catalog.pg_description d ON d.objoid = n.oid AND d.objsubid = 0 AND d.classoid = 'pg_namespace'::regclass WHERE nspname = 'public';
SELECT n.oid, n.* FROM pg_catalog.pg_namespace n WHERE n.oid = pg_catalog.pg_my_temp_schema();
SELECT * FROM pg_catalog.pg_enum WHERE 1 <> 1 LIMIT 1;
SELECT r.oid, r.*, s.description FROM pg_catalog.pg_roles r LEFT JOIN pg_catalog.pg_shdescription s ON r.oid = s.objoid WHERE false;
SELECT t.oid, t.typname, t.typlen, t.typcategory, t.typinput, t.typoutput, t.typmodin, t.typalign, c.relkind, format_type(nullif(t.typbasetype, 0), t.typtypmod) AS base
FROM pg_catalog.pg_type t LEFT OUTER JOIN pg_catalog.pg_type e ON e.oid = t.typelem LEFT OUTER JOIN pg_catalog.pg_class c ON c.oid = t.typrelid
WHERE t.typtype <> 'c' AND (e.typcategory IS NULL OR e.typcategory <> 'C');
SELECT c.oid, c.relname, c.relkind, c.relnatts, c.relhasindex, c.relacl, c.reloptions, d.description,
  pg_catalog.pg_get_expr(c.relpartbound, c.oid) AS bound, pg_catalog.pg_get_partkeydef(c.oid) AS partition_key
FROM pg_catalog.pg_class c LEFT OUTER JOIN pg_catalog.pg_description d ON d.objoid = c.oid AND d.objsubid = 0 AND d.classoid = 'pg_class'::regclass
WHERE c.relnamespace = 2200 AND c.relkind NOT IN ('i', 'I', 'c');
SELECT c.relname, a.*, pg_catalog.pg_get_expr(f.adbin, f.adrelid, true) AS preset, p.objid
FROM pg_catalog.pg_attribute a INNER JOIN pg_catalog.pg_class c ON (a.attrelid = c.oid)
LEFT OUTER JOIN pg_catalog.pg_attrdef f ON (a.attrelid = f.adrelid AND a.attnum = f.adnum)
LEFT OUTER JOIN pg_depend p ON p.refobjid = a.attrelid AND p.deptype = 'i' AND p.refobjsubid = a.attnum AND p.classid = p.refclassid
WHERE NOT a.attisdropped AND c.relnamespace = 2200 AND a.attnum > 0;
SELECT k.oid, k.conname, k.contype, k.conkey, k.confkey, k.confdeltype, t.relname, r.relnamespace, pg_catalog.pg_get_constraintdef(k.oid),
  CASE WHEN k.contype = 'c' THEN "substring"(pg_get_constraintdef(k.oid), 7) ELSE NULL END source
FROM pg_catalog.pg_constraint k INNER JOIN pg_catalog.pg_class t ON t.oid = k.conrelid LEFT OUTER JOIN pg_catalog.pg_class r ON r.oid = k.confrelid
WHERE t.relnamespace = 2200;
SELECT i.*, i.indkey AS keys, c.relname, c.relam, pg_catalog.pg_get_expr(i.indexprs, i.indrelid, true), pg_catalog.pg_get_indexdef(i.indexrelid),
  coalesce(pg_catalog.pg_relation_size(i.indexrelid), 0) >= 0 AS has_size, pg_catalog.pg_stat_get_numscans(i.indexrelid) >= 0 AS has_scans
FROM pg_catalog.pg_index i INNER JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid WHERE c.relnamespace = 2200;
SELECT c.relname, coalesce(CASE WHEN c.relkind = 'p' THEN (
    WITH RECURSIVE parts AS (SELECT c.oid AS part UNION ALL SELECT i.inhrelid FROM pg_catalog.pg_inherits i JOIN parts ON i.inhparent = parts.part)
    SELECT coalesce(sum(pg_catalog.pg_total_relation_size(parts.part)), 0) FROM parts)
  ELSE pg_catalog.pg_total_relation_size(c.oid) END, 0) >= 0 FROM pg_class c WHERE c.relnamespace = 2200;
SELECT i.*, c.relnamespace FROM pg_catalog.pg_inherits i, pg_catalog.pg_class c WHERE i.inhrelid = 'orders'::regclass AND c.oid = i.inhparent;
SELECT p.oid, p.*, pg_catalog.pg_get_expr(p.proargdefaults, 0), pg_get_functiondef(p.oid) FROM pg_catalog.pg_proc p WHERE p.pronamespace = 2200;
SELECT g.oid, g.*, pg_get_triggerdef(g.oid) FROM pg_catalog.pg_trigger g WHERE g.tgrelid = 'orders'::regclass AND NOT g.tgisinternal;
SELECT r.oid, r.*, pg_get_ruledef(r.oid) FROM pg_rewrite r WHERE r.ev_class = 'orders'::regclass AND r.rulename <> '_RETURN'::name;
SELECT * FROM pg_catalog.pg_policies WHERE schemaname = 'public' AND tablename = 'orders';
SELECT t.oid, t.spcname, pg_tablespace_location(t.oid) FROM pg_catalog.pg_tablespace t;
SELECT grantor, grantee, table_name, privilege_type FROM information_schema.table_privileges WHERE table_catalog = 'shop' AND table_schema = 'public';
SELECT relname, (aclexplode(relacl)).privilege_type, pg_get_userbyid((aclexplode(relacl)).grantee) FROM pg_class WHERE relnamespace = 2200;
SELECT datname, usename, state FROM pg_catalog.pg_stat_activity WHERE pid = pg_backend_pid();
SELECT c.relname, obj_description(c.oid, 'pg_class') FROM pg_catalog.pg_class c WHERE c.relname ILIKE 'ORD%' AND c.relnamespace IN (2200) ORDER BY 1 LIMIT 10;
SELECT o.n, o.total FROM public.orders AS o WHERE o.n > 2 ORDER BY o.n DESC LIMIT 200 OFFSET 1;
