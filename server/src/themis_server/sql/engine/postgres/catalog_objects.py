"""The tables and functions of pg_catalog, and the views of information_schema, as far as clients use them."""

from __future__ import annotations

from typing import Final

DATABASE: Final = "themis_catalog"
"""DuckDB's own pg_catalog lacks much, and cannot be changed."""

COLUMN_TYPES: Final = {
    "": "VARCHAR",
    "?": "BOOLEAN",
    "#": "INTEGER",
    "@": "UINTEGER",
    "%": "FLOAT",
    "[]": "VARCHAR[]",
    "#[]": "INTEGER[]",
    "@[]": "UINTEGER[]",
    "{}": "MAP(INTEGER, INTEGER)",
}
"""By the mark after the name of a column; @ is an oid."""

TABLES: Final = {
    "pg_am": "oid@ amname amhandler amtype",
    "pg_attrdef": "oid@ adrelid@ adnum# adbin",
    "pg_attribute": "attrelid@ attname atttypid@ attstattarget# attlen# attnum# attndims# atttypmod# attbyval? attalign"
    " attstorage attcompression attnotnull? atthasdef? atthasmissing? attidentity attgenerated attisdropped?"
    " attislocal? attinhcount# attcollation@ attacl[] attoptions[] attfdwoptions[]",
    "pg_auth_members": "roleid@ member@ grantor@ admin_option?",
    "pg_class": "oid@ relname relnamespace@ reltype@ reloftype@ relowner@ relam@ relfilenode@ reltablespace@ relpages#"
    " reltuples% reltoastrelid@ relhasindex? relisshared? relpersistence relkind relnatts# relchecks# relhasrules?"
    " relhastriggers? relhassubclass? relrowsecurity? relforcerowsecurity? relispopulated? relreplident"
    " relispartition? relacl[] reloptions[] relpartbound",
    "pg_collation": "oid@ collname collnamespace@ collowner@ collprovider collisdeterministic? collencoding#"
    " collcollate collctype colliculocale",
    "pg_constraint": "oid@ conname connamespace@ contype condeferrable? condeferred? convalidated? conrelid@ contypid@"
    " conindid@ conparentid@ confrelid@ confupdtype confdeltype confmatchtype conislocal? coninhcount# connoinherit?"
    " conkey#[] confkey#[] conbin",
    "pg_cursors": "name",
    "pg_database": "oid@ datname datdba@ encoding# datlocprovider datistemplate? datallowconn? datconnlimit#"
    " dattablespace@ datcollate datctype daticulocale datacl[]",
    "pg_depend": "classid@ objid@ objsubid# refclassid@ refobjid@ refobjsubid# deptype",
    "pg_description": "objoid@ classoid@ objsubid# description",
    "pg_enum": "oid@ enumtypid@ enumsortorder% enumlabel",
    "pg_extension": "oid@ extname extowner@ extnamespace@ extrelocatable? extversion",
    "pg_get_keywords": "word catcode",
    "pg_index": "indexrelid@ indrelid@ indnatts# indnkeyatts# indisunique? indnullsnotdistinct? indisprimary?"
    " indisexclusion? indimmediate? indisclustered? indisvalid? indisready? indislive? indisreplident? indkey#[]"
    " indcollation@[] indclass@[] indoption indoption_by_index{} indkey_as_text indexprs indpred",
    "pg_indexes": "schemaname tablename indexname tablespace indexdef",
    "pg_inherits": "inhrelid@ inhparent@ inhseqno# inhdetachpending?",
    "pg_matviews": "schemaname matviewname matviewowner tablespace hasindexes? ispopulated? definition",
    "pg_namespace": "oid@ nspname nspowner@ nspacl[]",
    "pg_opclass": "oid@ opcmethod@ opcname opcnamespace@ opcintype@ opcdefault?",
    "pg_policy": "oid@ polname polrelid@ polcmd polpermissive? polroles@[] polqual polwithcheck",
    "pg_proc": "oid@ proname pronamespace@ proowner@ prolang@ prokind proretset? pronargs# prorettype@ proargtypes@[]"
    " proallargtypes@[] proargmodes[] proargnames[] prosrc proacl[]",
    "pg_publication": "oid@ pubname pubowner@ puballtables?",
    "pg_publication_namespace": "oid@ pnpubid@ pnnspid@",
    "pg_publication_rel": "oid@ prpubid@ prrelid@ prqual prattrs#[]",
    "pg_range": "rngtypid@ rngsubtype@ rngmultitypid@",
    "pg_roles": "oid@ rolname rolsuper? rolinherit? rolcreaterole? rolcreatedb? rolcanlogin? rolreplication?"
    " rolconnlimit# rolvaliduntil rolbypassrls?",
    "pg_sequence": "seqrelid@ seqtypid@ seqstart@ seqincrement@ seqmax@ seqmin@ seqcache@ seqcycle?",
    "pg_settings": "name setting",
    "pg_statistic_ext": "oid@ stxrelid@ stxname stxnamespace@ stxstattarget# stxkeys#[] stxkind[]",
    "pg_tables": "schemaname tablename tableowner tablespace hasindexes? hasrules? hastriggers? rowsecurity?",
    "pg_tablespace": "oid@ spcname spcowner@",
    "pg_trigger": "oid@ tgrelid@ tgparentid@ tgname tgfoid@ tgenabled tgisinternal? tgconstraint@",
    "pg_type": "oid@ typname typnamespace@ typowner@ typlen# typtype typcategory typisdefined? typdelim typrelid@"
    " typelem@ typarray@ typinput typreceive typstorage typnotnull? typbasetype@ typtypmod# typndims# typcollation@"
    " typdefault",
    "pg_views": "schemaname viewname viewowner definition",
    # For the functions. No argument of theirs can have the name of one of these columns.
    "pg_object_names": "object_oid@ object_kind object_name object_definition object_columns[]",
    "pg_type_names": "type_oid@ type_name type_sql_name",
    "pg_session": "session_name session_value",
}

_TABLE: Final = "table_catalog table_schema table_name"
_CONSTRAINT: Final = "constraint_catalog constraint_schema constraint_name"
VIEWS: Final = {
    "schemata": "catalog_name schema_name schema_owner",
    "tables": f"{_TABLE} table_type is_insertable_into",
    "views": f"{_TABLE} view_definition",
    "columns": f"{_TABLE} column_name ordinal_position# column_default is_nullable data_type character_maximum_length#"
    " numeric_precision# numeric_scale# datetime_precision# udt_catalog udt_schema udt_name is_identity is_generated"
    " is_updatable",
    "table_constraints": f"{_CONSTRAINT} {_TABLE} constraint_type is_deferrable initially_deferred",
    "key_column_usage": f"{_CONSTRAINT} {_TABLE} column_name ordinal_position# position_in_unique_constraint#",
    "constraint_column_usage": f"{_TABLE} column_name {_CONSTRAINT}",
    "referential_constraints": f"{_CONSTRAINT} unique_constraint_catalog unique_constraint_schema"
    " unique_constraint_name match_option update_rule delete_rule",
}

_NO_TEXT: Final = "NULL::VARCHAR"
_OBJECT: Final = "(SELECT min({}) FROM pg_object_names WHERE object_oid = a::BIGINT)"
_TYPE_NAME: Final = "(SELECT min(type_sql_name) FROM pg_type_names WHERE type_oid = a::BIGINT)"
_SETTING: Final = "(SELECT min(session_value) FROM pg_session WHERE session_name = lower(a))"
_PRIVILEGE: Final = "(a, b) AS upper(b) IN {0}, (u, a, b) AS upper(b) IN {0}"
_PARSED: Final = (
    "(CASE b WHEN '{0}' THEN strptime(a, '{1}')"
    " ELSE error('the format ' || b || ' is not supported, only {0}; use strptime') END)"
)

FUNCTIONS: Final = {
    # The session
    "current_database": "() AS current_setting('database')",
    "current_schemas": "(a) AS CASE WHEN a THEN ['pg_catalog', 'public'] ELSE ['public'] END",
    "current_setting": f"(a) AS coalesce({_SETTING}, error('unrecognized configuration parameter ' || a)),"
    f" (a, b) AS {_SETTING}",
    "pg_advisory_unlock_all": f"() AS {_NO_TEXT}",
    "pg_backend_pid": "() AS current_setting('backend_pid')::INTEGER",
    "pg_is_in_recovery": "() AS false",
    "session_user_name": "() AS current_setting('session_authorization')",
    "set_config": "(a, b, c) AS CASE WHEN current_setting(a) = b THEN b"
    " ELSE error('set_config cannot change a setting; use SET') END",
    "version": "() AS 'PostgreSQL ' || current_setting('server_version')",
    # Names and definitions. A cast to regclass or the like gives the oid of a name, and the name of an oid.
    "as_regclass": "(a VARCHAR) AS coalesce(try_cast(a AS BIGINT), to_regclass(a),"
    " CASE WHEN a IS NOT NULL THEN error('Table with name ' || a || ' does not exist') END),"
    f" (a BIGINT) AS {_OBJECT.format('object_name')}",
    "as_regnamespace": "(a VARCHAR) AS CASE a WHEN 'pg_catalog' THEN 11 WHEN 'public' THEN 2200 END,"
    " (a BIGINT) AS CASE a WHEN 11 THEN 'pg_catalog' WHEN 2200 THEN 'public' END",
    "as_regtype": f"(a VARCHAR) AS to_regtype(a), (a BIGINT) AS {_TYPE_NAME}",
    "format_type": f"(a, b) AS {_TYPE_NAME} || CASE WHEN a::BIGINT = 1700 AND b::INTEGER > 0"
    " THEN '(' || ((b::INTEGER - 4) >> 16) || ',' || ((b::INTEGER - 4) & 65535) || ')' ELSE '' END",
    "pg_encoding_to_char": "(a) AS 'UTF8'",
    "pg_get_constraintdef": f"(a, b := true) AS {_OBJECT.format('object_definition')}",
    "pg_get_indexdef": f"(a, b := 0, c := true) AS CASE b WHEN 0 THEN {_OBJECT.format('object_definition')}"
    f" ELSE {_OBJECT.format('object_columns')}[b] END",
    "pg_get_userbyid": "(a) AS session_user_name()",
    "quote_ident": """(a) AS CASE WHEN regexp_full_match(a, '[a-z_][a-z0-9_]*') THEN a"""
    """ ELSE '"' || replace(a, '"', '""') || '"' END""",
    "to_regclass": "(a) AS (SELECT min(object_oid) FROM pg_object_names WHERE object_kind = 'relation' AND lower("
    """trim(object_name, '"')) = lower(trim(regexp_replace(a, '^"?(public|pg_catalog)"?[.]', ''), '"')))""",
    "to_regtype": "(a) AS (SELECT min(type_oid) FROM pg_type_names WHERE a IN (type_name, type_sql_name))",
    # Only what the caller may read is listed.
    "has_database_privilege": _PRIVILEGE.format("('CONNECT')"),
    "has_schema_privilege": _PRIVILEGE.format("('USAGE')"),
    "has_table_privilege": _PRIVILEGE.format("('SELECT')"),
    "pg_collation_is_visible": "(a) AS true",
    "pg_function_is_visible": "(a) AS true",
    "pg_table_is_visible": "(a) AS true",
    "pg_type_is_visible": "(a) AS true",
    # What no table has
    "col_description": f"(a, b) AS {_NO_TEXT}",
    "obj_description": f"(a, b := '') AS {_NO_TEXT}",
    "shobj_description": f"(a, b) AS {_NO_TEXT}",
    "pg_database_size": "(a) AS NULL::BIGINT",
    "pg_get_expr": f"(a, b, c := true) AS {_NO_TEXT}",
    "pg_get_function_arguments": f"(a) AS {_NO_TEXT}",
    "pg_get_function_result": f"(a) AS {_NO_TEXT}",
    "pg_get_serial_sequence": f"(a, b) AS {_NO_TEXT}",
    "pg_get_statisticsobjdef_columns": f"(a) AS {_NO_TEXT}",
    "pg_get_triggerdef": f"(a, b := true) AS {_NO_TEXT}",
    "pg_get_viewdef": f"(a, b := true) AS {_NO_TEXT}",
    "pg_partition_ancestors": "(a) AS []::BIGINT[]",
    "pg_relation_is_publishable": "(a) AS false",
    "pg_size_pretty": "(a) AS a || ' bytes'",
    "pg_table_size": "(a) AS NULL::BIGINT",
    # What clients use on the catalog, and DuckDB lacks
    "_pg_expandarray": "(a) AS unnest(list_transform(a, lambda x, n: {'x': x, 'n': n}))",
    "array_upper": "(a, b) AS nullif(len(a), 0)",
    # Superset's time filters
    "to_date": f"(a, b) AS {_PARSED.format('YYYY-MM-DD', '%Y-%m-%d')}::DATE",
    "to_timestamp": "(a) AS system.main.to_timestamp(a),"
    f" (a, b) AS {_PARSED.format('YYYY-MM-DD HH24:MI:SS.US', '%Y-%m-%d %H:%M:%S.%f')}::TIMESTAMPTZ",
}
