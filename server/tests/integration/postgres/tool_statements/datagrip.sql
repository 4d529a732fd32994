SELECT round(extract(epoch FROM pg_postmaster_start_time() AT TIME ZONE 'UTC')) > 0;
SELECT current_database() AS a, current_schemas(false) AS b, current_schemas(true) AS c, current_user;
SELECT usesuper FROM pg_user WHERE usename = current_user;
SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN NULL ELSE (pg_catalog.txid_current() % 4294967296)::varchar::bigint END > 0;
SELECT l.transactionid::varchar::bigint FROM pg_catalog.pg_locks l WHERE l.transactionid IS NOT NULL ORDER BY pg_catalog.age(l.transactionid) DESC LIMIT 1;
SELECT d.datname, s.description, pg_catalog.pg_get_userbyid(d.datdba) FROM pg_catalog.pg_database d LEFT JOIN pg_catalog.pg_shdescription s ON d.oid = s.objoid
ORDER BY CASE WHEN datname = pg_catalog.current_database() THEN -1::bigint ELSE d.oid::bigint END LIMIT 1;
SELECT n.oid::bigint, n.xmin::varchar::bigint > 0, nspname FROM pg_catalog.pg_namespace n WHERE nspname = pg_catalog.current_schema();
SELECT name, is_dst FROM pg_catalog.pg_timezone_names WHERE name = 'Asia/Tokyo' UNION DISTINCT SELECT abbrev, is_dst FROM pg_catalog.pg_timezone_abbrevs WHERE false;
SELECT l.lanname, v.proname FROM pg_catalog.pg_language l LEFT JOIN pg_catalog.pg_proc v ON v.oid = lanvalidator WHERE NOT lanispl;
SELECT a.oid, a.amname, a.amhandler::oid, pg_catalog.quote_ident(p.proname), a.amtype FROM pg_am a JOIN pg_proc p ON a.amhandler::oid = p.oid WHERE amname = 'btree';
SELECT c.oid, pg_catalog.translate(relkind, 'rmvpfS', 'rmvrfS'), c.relkind::char, upper(c.relkind) FROM pg_catalog.pg_class c WHERE relnamespace IN (2200::oid)
UNION ALL SELECT t.oid, 'T', 'T'::char, 'T' FROM pg_catalog.pg_type t WHERE typnamespace = 2200::oid AND (t.typtype IN ('d', 'e') OR t.typtype = 'p'::"char");
SELECT c.relname, c.relpersistence, (SELECT pg_catalog.array_agg(inhparent::bigint ORDER BY inhseqno)::varchar FROM pg_catalog.pg_inherits WHERE c.oid = inhrelid),
  c.relam, pg_catalog.pg_get_userbyid(c.relowner) FROM pg_catalog.pg_class c WHERE relnamespace = 2200::oid AND pg_catalog.age(c.xmin) <= 2000000000;
WITH listed AS (SELECT DISTINCT c.oid AS id, c.relname FROM pg_catalog.pg_class c WHERE c.relnamespace = 2200::oid AND c.relkind IN ('r', 'v'))
SELECT relname, a.attnum, a.attname, a.xmin IS NOT NULL, pg_catalog.format_type(a.atttypid, a.atttypmod), NOT a.attislocal, a.attfdwoptions, a.attidentity
FROM listed JOIN pg_catalog.pg_attribute a ON id = a.attrelid LEFT JOIN pg_catalog.pg_attrdef d ON (a.attrelid, a.attnum) = (d.adrelid, d.adnum) WHERE attnum > 0;
SELECT i.indexrelid::regclass, opcmethod FROM pg_catalog.pg_index i LEFT JOIN pg_catalog.pg_opclass ON pg_opclass.oid = ANY(indclass) WHERE indrelid = 'orders'::regclass;
SELECT c.relname, k, k <= indnkeyatts, i.indkey[k - 1], i.indoption[k - 1], collname, opcname, ordered
FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid CROSS JOIN unnest(i.indkey) WITH ORDINALITY u(u, k)
LEFT JOIN pg_catalog.pg_collation ON pg_collation.oid = i.indcollation[k - 1] CROSS JOIN pg_catalog.pg_indexam_has_property(c.relam, 'can_order') ordered
LEFT JOIN pg_catalog.pg_opclass ON pg_opclass.oid = i.indclass[k - 1] WHERE c.relnamespace = 2200::oid;
SELECT conname, conkey, conexclop::int[], array(SELECT unnest::regoper::varchar FROM unnest(conexclop)), pg_catalog.pg_get_expr(conbin, conrelid)
FROM pg_catalog.pg_constraint WHERE connamespace = 2200::oid;
WITH languages AS (SELECT oid AS language, lanname FROM pg_catalog.pg_language),
  routines AS (SELECT prolang AS language, xmin AS state, proargmodes, proargtypes::int[], proallargtypes::int[], procost FROM pg_catalog.pg_proc WHERE pronamespace = 2200)
SELECT * FROM routines NATURAL JOIN languages;
SELECT DISTINCT unnest(proargtypes) FROM pg_proc WHERE proname = 'numeric_in' UNION SELECT aggtranstype::oid FROM pg_aggregate WHERE aggfnoid = 0;
SELECT oprcode::oid, oprcode::varchar, oprcom::regoper::varchar, oprcom::regoperator::varchar, oprcode::regprocedure::varchar, oprleft::regtype::varchar FROM pg_operator WHERE oprnamespace = 2200;
SELECT e.extname, array(SELECT unnest FROM unnest(versions) WHERE unnest > extversion) FROM pg_catalog.pg_extension e
LEFT JOIN (SELECT name, array_agg(version) AS versions FROM pg_available_extension_versions() GROUP BY name) v ON e.extname = v.name WHERE extname <> 'plpgsql';
SELECT pg_catalog.encode(g.tgargs, 'escape'), g.tgattr, g.tgconstraint != 0 FROM pg_catalog.pg_trigger g WHERE NOT g.tgisinternal;
SELECT d.objoid, array[d.objsubid] FROM pg_catalog.pg_description d WHERE d.classoid IN ('pg_catalog.pg_policy'::regclass, 'pg_catalog.pg_event_trigger'::regclass);
SELECT c.relname, c.relacl FROM pg_catalog.pg_class c WHERE relnamespace = 2200 UNION ALL SELECT n.nspname, n.nspacl FROM pg_catalog.pg_namespace n WHERE oid = 2200;
SELECT c.tableoid::regclass, c.relname FROM pg_class c WHERE c.oid = to_regclass('"user"');
SELECT pg_catalog.pg_get_viewdef(oid, true), pg_get_function_arguments(oid), pg_get_function_result(oid), pg_get_function_sqlbody(oid) FROM pg_class WHERE relname = 'orders';
