-- Names and oids
SELECT 'orders'::regclass, 'Public.ORDERS'::regclass, '"user"'::regclass, 'shop.public."By-group"'::regclass, 'information_schema.columns'::regclass, 0::regclass, 7::regclass, '1259'::regclass, '-'::regclass, regclass('orders');
SELECT to_regclass('nowhere'), to_regclass('elsewhere.orders'), to_regclass('"Orders"'), to_regclass(NULL), to_regnamespace('public'), to_regrole('nobody'), to_regproc('boolin'), to_regtype('nothing');
SELECT name, to_regtype(name), to_regtype(name)::oid FROM unnest(ARRAY['int', 'INTEGER[]', 'double  precision', 'float(10)', 'float', 'decimal(9, 2)', 'character varying(3)', 'char', '"char"', 'pg_catalog.int8',
  'timestamp(3) with time zone', 'timestamp', 'time without time zone', '_text', 'information_schema.sql_identifier', 'bool', '"integer"', 'jsonb[][]']) AS name;
SELECT 'ann'::regrole, 'pg_catalog'::regnamespace::oid, 'int4in'::regproc::regprocedure, 'numeric_in(cstring, oid, int)'::regprocedure, '"C"'::regcollation, 0::regoper, 0::regproc, 99999::regtype;
SELECT (-1)::oid, (-1)::oid::int, 4294967295::oid::bigint, ' 12 '::oid, '-2'::oid, 5::smallint::oid, 12::oid::text, 3::oid < 4, 3::oid IN (3, 4), 3::oid = ANY('{1,3}'), ARRAY[23, 25]::regtype[], 23::regtype = 1259::regclass;
SELECT min(oid), max(oid), min(typname::text), count(DISTINCT typtype), array_agg(typname ORDER BY oid), string_agg(typtype::text, '' ORDER BY oid) FROM pg_type WHERE oid < 22;
SELECT oid, format_type(oid, NULL), format_type(oid, -1), oid::regtype, pg_type_is_visible(oid) FROM pg_type WHERE typtype <> 'c' AND typelem NOT IN (SELECT oid FROM pg_type WHERE typtype = 'c');
SELECT format_type(1700, 589830), format_type(1231, 589830), format_type(1043, 24), format_type(1042, 5), format_type(1184, 3), format_type(0, 0), format_type(99999, NULL), format_type(NULL, 1);
SELECT pg_typeof(n), pg_typeof(total), pg_typeof(placed)::text, pg_typeof(ARRAY[n]), pg_typeof('a'), pg_typeof(NULL), pg_typeof(n / 2.0), pg_typeof(_key::varchar), pg_typeof(current_user) FROM orders;
SELECT pg_typeof(sum(n)), pg_typeof(count(*)) = 'bigint'::regtype FROM orders;
SELECT 'abc'::"char", ''::"char", 'abc'::char, 'a'::name || 'b', 'r'::"char" = 'r'::name, length('abc'::name), 'abc'::name LIKE 'a%', to_json('x'::name), to_json(5::oid), to_jsonb('orders'::regclass), concat('orders'::regclass, 'r'::"char");
SELECT c.relname, count(*) FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 WHERE c.relnamespace = 2200 GROUP BY c.oid;

-- Vectors start at 0.
SELECT indkey, indkey::text, indkey[0], indkey[1], indkey[2], indkey[-1], indkey[0:0], indkey[1:], indkey[:0], array_lower(indkey, 1), array_upper(indkey, 1), array_length(indkey, 1), cardinality(indkey),
  array_to_string(indkey, '+'), 4 = ANY(indkey), indkey::int[], (indkey::int[])[0], (indkey::int2[])::text, array_position(indkey::int[], 4), indkey::int[] @> ARRAY[4], string_to_array(indkey::text, ' ')::int2[], indkey = '6 4'
FROM pg_index WHERE indrelid = 'orders'::regclass;
SELECT unnest(indkey), generate_subscripts(indkey, 1), unnest(indclass) FROM pg_index WHERE indexrelid = 'by_day'::regclass;
SELECT proargtypes, proargtypes::regtype[], oidvectortypes(proargtypes), pg_get_function_arguments(oid), pg_get_function_result(oid), pg_function_is_visible(oid) FROM pg_proc WHERE proname = 'numeric_in';
SELECT e.* FROM information_schema._pg_expandarray(ARRAY['a', 'b']) AS e;

-- Definitions, rights and sizes
SELECT n, pg_get_indexdef('by_day'::regclass, n, false), pg_get_indexdef('"By-group"'::regclass, n, true), pg_get_indexdef(1, n, true), pg_get_constraintdef(1) FROM generate_series(-1, 3) AS n;
SELECT has_table_privilege('orders', 'select'), has_table_privilege('orders', 'insert, select'), has_table_privilege('ann', 'orders', 'update'), has_table_privilege('public', 'orders', 'select'), has_table_privilege(7, 'select'),
  has_column_privilege('orders', 'n', 'select'), has_column_privilege('orders'::regclass, 2::int2, 'insert'), has_column_privilege('orders', 99::int2, 'select'), has_schema_privilege('public', 'create'), has_schema_privilege(2200, 'usage'),
  has_database_privilege('shop', 'connect'), has_database_privilege(current_user, current_database(), 'temp'), pg_has_role('ann', 'member'), has_type_privilege('int', 'usage'), has_function_privilege('boolin(cstring)', 'execute');
SELECT size, pg_size_pretty(size), pg_size_pretty(-size), pg_size_pretty(size::numeric) FROM unnest('{0,1000,10239,10240,10485247,10485248,123456789012,9223372036854775807}'::int8[]) AS size;
SELECT current_setting('TimeZone'), current_setting('nothing', true), current_catalog, current_role, current_schema, pg_client_encoding(), getdatabaseencoding(), version() LIKE 'PostgreSQL 15.%', pg_get_userbyid(7), pg_table_is_visible(7);
SELECT * FROM pg_get_keywords() WHERE word IN ('user', 'day', 'left', 'int');
SELECT * FROM pg_options_to_table(ARRAY['a=b=c', 'd']);
SELECT t.oid, size, information_schema._pg_char_max_length(t.oid, size), information_schema._pg_numeric_precision(t.oid, size), information_schema._pg_numeric_precision_radix(t.oid, size),
  information_schema._pg_numeric_scale(t.oid, size), information_schema._pg_datetime_precision(t.oid, size) FROM pg_type t, unnest(ARRAY[-1, 5, NULL]) AS size WHERE t.typcategory IN ('N', 'S', 'D', 'T', 'V') AND t.oid < 2000;
SELECT information_schema._pg_truetypid(a.*, t.*), information_schema._pg_truetypmod(a, t), attnum::information_schema.cardinal_number + 0, a.attname::information_schema.sql_identifier
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid WHERE attrelid = 'information_schema.schemata'::regclass;
SELECT coalesce(proallargtypes::regtype[], proargtypes::regtype[])::text[], (coalesce(proallargtypes, proargtypes))[0] FROM pg_proc WHERE proname = 'numeric_in';
SELECT set_config('TimeZone', 'UTC', true) || '', getpgusername(), pg_char_to_encoding('utf8'), pg_blocking_pids(pg_backend_pid()), to_regcollation('"POSIX"'), to_regoper('+'), to_regoperator('+(bool, bool)'), to_regprocedure('boolin(int)');
SELECT o, pg_get_function_identity_arguments(o), pg_get_function_arg_default(o, 1), pg_collation_is_visible(o), pg_opclass_is_visible(o), pg_opfamily_is_visible(o), pg_conversion_is_visible(o), pg_operator_is_visible(o),
  pg_statistics_obj_is_visible(o), pg_ts_config_is_visible(o), pg_ts_dict_is_visible(o), pg_ts_parser_is_visible(o), pg_ts_template_is_visible(o), pg_get_statisticsobjdef(o), pg_get_statisticsobjdef_columns(o),
  pg_stat_get_live_tuples(o), pg_stat_get_dead_tuples(o), has_sequence_privilege(o, 'usage'), shobj_description(o, 'pg_authid') FROM unnest('{7,100,1242,1978,1976,NULL}'::oid[]) AS o;
SELECT pg_relation_is_publishable('pg_class'), row_security_active('orders'), pg_get_partition_constraintdef('orders'::regclass), pg_partition_root('orders'), ARRAY(SELECT pg_partition_ancestors('orders'));
SELECT * FROM pg_available_extensions() WHERE name = 'nothing';
SELECT * FROM pg_partition_tree('orders');
SELECT a.privilege_type, c.relkind::int, mxid_age(c.relminmxid) >= 0 FROM pg_class c, aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) a WHERE relname = 'orders';
SELECT pg_relation_is_updatable('pg_tables', false), pg_column_is_updatable('pg_tables', 1::int2, false), has_language_privilege('sql', 'usage'), has_tablespace_privilege('pg_default', 'create'),
  pg_stat_get_tuples_inserted(7), pg_stat_get_tuples_updated(7), pg_stat_get_tuples_deleted(7);
SELECT n, what, pg_index_column_has_property('by_day', n, what) FROM generate_series(0, 3) AS n, unnest(ARRAY['asc', 'DESC', 'nulls_first', 'nulls_last', 'returnable', 'other']) AS what;
SELECT to_json(indkey), to_jsonb(indclass), json_build_object('a', indkey::int[]), to_json(i) ->> 'indoption' FROM pg_index i WHERE indexrelid = 'by_day'::regclass;

-- Whole rows
SELECT * FROM pg_indexes WHERE schemaname = 'public';
SELECT * FROM pg_tables WHERE schemaname = 'public';
SELECT * FROM pg_roles WHERE rolname = 'ann';
SELECT * FROM pg_user WHERE usename = 'ann';
SELECT * FROM pg_type WHERE typname IN ('numeric', '_text', 'name');
SELECT classid::regclass, deptype, refclassid::regclass, refobjsubid FROM pg_depend WHERE refobjid IN ('orders'::regclass, 'customers_pkey'::regclass) AND deptype <> 'i';
SELECT table_name, column_name, ordinal_position, column_default, is_nullable, data_type, character_maximum_length, character_octet_length, numeric_precision, numeric_precision_radix, numeric_scale,
  datetime_precision, collation_name, domain_name, udt_catalog, udt_schema, udt_name, dtd_identifier, is_identity, is_generated FROM information_schema.columns WHERE table_schema = 'public';
SELECT table_name, constraint_type, is_deferrable, enforced FROM information_schema.table_constraints WHERE table_schema = 'public' AND constraint_type <> 'CHECK';
SELECT check_clause FROM information_schema.check_constraints WHERE constraint_schema = 'public';
SELECT * FROM information_schema.key_column_usage WHERE table_schema = 'public';
SELECT * FROM information_schema.constraint_column_usage WHERE table_schema = 'public';
SELECT * FROM information_schema.constraint_table_usage WHERE table_schema = 'public';
SELECT * FROM information_schema.referential_constraints;
SELECT * FROM information_schema.element_types WHERE object_schema = 'public';
SELECT * FROM information_schema.character_sets, information_schema.information_schema_catalog_name;
