"""The functions of the catalog, as rows of the table of signatures."""

from __future__ import annotations

import re
import time
from decimal import Decimal
from typing import Final

from themis_server.sql.engine.postgres.catalog.builtin import OWNER, RELATIONS, ROWS
from themis_server.sql.engine.postgres.catalog.types import REFERENCES, type_of
from themis_server.sql.engine.postgres.values import (
    BOOL,
    INT4,
    RECORD,
    SIGNATURES,
    TEXT,
    Expr,
    Type,
    add_macros,
    add_signatures,
    fields,
    form,
    function,
    require,
)
from themis_server.sql.engine.postgres.values.signatures import Call

add_macros("""
-- It is NULL, and yet a wrong name is an error.
pg_none(a) = nullif(a, a)
""")

add_signatures(f"""
-- That of the process from which this one was forked
pg_postmaster_start_time() timestamptz = to_timestamp({int(time.time())})
""")

add_signatures("""
-- The session
version() text = 'PostgreSQL ' || pg_setting('server_version', false)
current_setting(text) text = pg_setting({0}, false)
current_setting(text, bool) text = pg_setting({0}, {1})
set_config(text, text, bool) text = CASE WHEN pg_setting({0}, false) = {1} THEN {1}
    ELSE error('[0A000] set_config cannot change a setting within a query; use SET') END
current_database current_catalog() name = pg_setting('database', false)
current_user current_role session_user user getpgusername() name = pg_setting('session_authorization', false)
current_schema() name = pg_schemas(false)[1]
current_schemas(bool) name[] = pg_schemas({0})
pg_client_encoding() name = pg_setting('client_encoding', false)
getdatabaseencoding() name = pg_setting('server_encoding', false)
pg_encoding_to_char(int4) name = CASE WHEN {0} = 6 THEN 'UTF8' WHEN {0} = 0 THEN 'SQL_ASCII'
    WHEN {0} IS NOT NULL THEN error('[0A000] an encoding other than UTF8 is not supported') END
pg_char_to_encoding(text) int4 = CASE WHEN upper({0}) IN ('UTF8', 'UTF-8') THEN 6 WHEN upper({0}) = 'SQL_ASCII' THEN 0
    WHEN {0} IS NOT NULL THEN error('[0A000] an encoding other than UTF8 is not supported') END
pg_backend_pid() int4 = pg_setting('backend_pid', false)
pg_is_in_recovery() bool = false
pg_my_temp_schema() oid = 0
pg_is_other_temp_schema(oid) bool = {0} <> {0}
pg_advisory_unlock_all() void = ''
pg_blocking_pids(int4) int4[] = CASE WHEN {0} IS NOT NULL THEN [] END
-- Tools read again what is younger than their last look. Any row may have just changed.
txid_current() int8 = epoch(now())
age mxid_age(xid) int4 = {0} - {0}

-- Names and definitions
format_type(oid, int4) text = pg_format_type({0}, [{1}])
pg_get_userbyid(oid) name = CASE WHEN {0} = pg_find_name('regrole', pg_setting('session_authorization', false))
    THEN pg_setting('session_authorization', false) ELSE 'unknown (OID=' || {0} || ')' END
pg_get_indexdef(oid) text = pg_index_definition({0}, 0, false)
pg_get_indexdef(oid, int4, bool) text = pg_index_definition({0}, {1}, {2})
pg_get_constraintdef(oid) text = pg_constraint_definition({0})
pg_get_constraintdef(oid, bool) text = CASE WHEN {1} IS NOT NULL THEN pg_constraint_definition({0}) END
pg_get_function_arguments pg_get_function_identity_arguments(oid) text = pg_function_arguments({0})
pg_get_function_result(oid) text = pg_function_result({0})
oidvectortypes(oidvector) text = CASE WHEN {0} IS NOT NULL THEN
    coalesce(list_aggr(list_transform({0}, lambda one: pg_format_type(one, [NULL])), 'string_agg', ', '), '') END
pg_table_is_visible(oid) bool = pg_is_visible('regclass', {0})
pg_type_is_visible(oid) bool = pg_is_visible('regtype', {0})
pg_function_is_visible(oid) bool = pg_is_visible('regproc', {0})
pg_collation_is_visible(oid) bool = pg_is_visible('regcollation', {0})
pg_tablespace_location(oid) text = CASE WHEN {0} IS NOT NULL THEN '' END
pg_indexam_has_property(oid, text) bool = CASE WHEN {0} = 403 AND lower({1}) IN
    ('can_order', 'can_unique', 'can_multi_col', 'can_exclude', 'can_include') THEN true END
pg_relation_is_publishable row_security_active(regclass) bool = {0} <> {0}
pg_relation_is_updatable(regclass, bool) int4 = {0} - {0}
pg_column_is_updatable(regclass, int2, bool) bool = {0} <> {0}
pg_index_column_has_property(regclass, int4, text) bool =
    CASE WHEN pg_index_definition({0}, nullif({1}, 0), false) <> ''
    THEN CASE WHEN lower({2}) IN ('asc', 'nulls_last', 'orderable', 'returnable', 'search_array', 'search_nulls')
    THEN true WHEN lower({2}) IN ('desc', 'nulls_first', 'distance_orderable') THEN false END END
pg_stat_get_numscans pg_stat_get_live_tuples pg_stat_get_dead_tuples pg_stat_get_tuples_inserted
    pg_stat_get_tuples_updated pg_stat_get_tuples_deleted(oid) int8 = {0} - {0}
acldefault(char, oid) aclitem[] = CASE WHEN {1} IS NOT NULL THEN pg_default_rights({0}) END

-- What no object has: comments, defaults, partitions, sequences, triggers, rules and the text of a view
obj_description pg_get_functiondef pg_get_function_sqlbody pg_get_partkeydef pg_get_partition_constraintdef
    pg_get_ruledef pg_get_statisticsobjdef pg_get_statisticsobjdef_columns pg_get_triggerdef pg_get_viewdef(oid) text =
    pg_none({0})::VARCHAR
obj_description shobj_description(oid, text) text = pg_none({0})::VARCHAR
col_description pg_get_viewdef pg_get_function_arg_default(oid, int4) text = pg_none({0})::VARCHAR
pg_get_ruledef pg_get_triggerdef pg_get_viewdef(oid, bool) text = pg_none({0})::VARCHAR
pg_get_viewdef(text) text = pg_none(pg_oid_of('regclass', {0}))::VARCHAR
pg_get_viewdef(text, bool) text = pg_none(pg_oid_of('regclass', {0}))::VARCHAR
pg_get_expr(pg_node_tree, oid) text = {0}
pg_get_expr(pg_node_tree, oid, bool) text = {0}
pg_get_serial_sequence(text, text) text = pg_none(pg_column_number(pg_oid_of('regclass', {0}), {1}))::VARCHAR
has_sequence_privilege(regclass, text) bool = pg_none({0})::BOOLEAN
has_sequence_privilege(text, regclass, text) bool = pg_none({1})::BOOLEAN
pg_partition_root(regclass) regclass = pg_none({0})
pg_partition_ancestors(regclass) setof regclass = list_filter([pg_none({0})], lambda one: one IS NOT NULL)
pg_conversion_is_visible pg_operator_is_visible pg_statistics_obj_is_visible pg_ts_config_is_visible
    pg_ts_dict_is_visible pg_ts_parser_is_visible pg_ts_template_is_visible(oid) bool = pg_none({0})::BOOLEAN

-- Sizes and addresses are unknown.
inet_client_addr inet_server_addr() text = NULL::VARCHAR
inet_client_port inet_server_port() int4 = NULL
pg_relation_size pg_table_size pg_indexes_size pg_total_relation_size(regclass) int8 = pg_none({0})
pg_relation_size(regclass, text) int8 = pg_none({0})
pg_relation_filenode(regclass) oid = pg_none({0})
pg_relation_filepath(regclass) text = pg_none({0})::VARCHAR
pg_database_size pg_tablespace_size(oid) int8 = pg_none({0})
pg_database_size(text) int8 = pg_none(pg_oid_of_name('database', {0}))

-- What the views of information_schema are made of
_pg_char_max_length(oid, int4) int4 = CASE WHEN {1} = -1 THEN NULL WHEN {0} IN (1042, 1043) THEN {1} - 4
    WHEN {0} IN (1560, 1562) THEN {1} END
_pg_numeric_precision(oid, int4) int4 = CASE WHEN {1} IS NOT NULL THEN CASE {0} WHEN 21 THEN 16
    WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24 WHEN 701 THEN 53
    WHEN 1700 THEN ((nullif({1}, -1) - 4) >> 16) & 65535 END END
_pg_numeric_precision_radix(oid, int4) int4 = CASE WHEN {1} IS NULL THEN NULL WHEN {0} = 1700 THEN 10
    WHEN {0} IN (20, 21, 23, 700, 701) THEN 2 END
_pg_datetime_precision(oid, int4) int4 = CASE WHEN {1} IS NULL THEN NULL WHEN {0} = 1082 THEN 0
    WHEN {0} IN (1083, 1114, 1184, 1186, 1266) THEN coalesce(nullif({1} & 65535, 65535), 6) END
_pg_numeric_scale(oid, int4) int4 = CASE WHEN {0} IN (20, 21, 23) AND {1} IS NOT NULL THEN 0
    WHEN {0} = 1700 THEN (nullif({1}, -1) - 4) & 65535 END
""")

for _table in ("pg_opclass", "pg_opfamily"):
    _oids = tuple([row["oid"] for row in ROWS[_table]])
    add_signatures(f"{_table}_is_visible(oid) bool = CASE WHEN {{0}} IN {_oids} THEN true END")
for _kind in REFERENCES:
    add_signatures(f"to_{_kind}(text) {_kind} = pg_find('{_kind}', {{0}})")


def _add_rights(name: str, kind: str, by_name: str, *, of_column: bool = False) -> None:
    """Add the overloads of a function that takes an optional role, an object, perhaps a column, and some rights."""
    roles = {"": str(OWNER), "oid,": "{0}", "text,": "pg_oid_of_name('regrole', {0})"}
    for role_type, role in roles.items():
        first = bool(role_type)
        thing, column, rights = f"{{{first:d}}}", f"{{{first + 1}}}", f"{{{first + 1 + of_column}}}"
        for thing_type, oid in {"oid": thing, "text": f"{by_name}('{kind}', {thing})"}.items():
            columns = {
                "text,": f"pg_column_number({oid}, {column}) > 0",
                "int2,": f"{column} BETWEEN 1 AND pg_column_count({oid})",
            }
            for column_type, exists in columns.items() if of_column else [("", "true")]:
                template = f"CASE WHEN {exists} THEN pg_has_right({role}, '{kind}', {oid}, {rights}) END"
                add_signatures(f"{name}({role_type} {thing_type}, {column_type} text) bool = {template}")


_add_rights("has_table_privilege has_any_column_privilege", "regclass", "pg_oid_of")
_add_rights("has_column_privilege", "regclass", "pg_oid_of", of_column=True)
_add_rights("has_function_privilege", "regprocedure", "pg_oid_of")
_add_rights("has_type_privilege", "regtype", "pg_oid_of")
_add_rights("has_schema_privilege", "regnamespace", "pg_oid_of_name")
_add_rights("has_database_privilege", "database", "pg_oid_of_name")
_add_rights("has_language_privilege", "language", "pg_oid_of_name")
_add_rights("has_tablespace_privilege", "tablespace", "pg_oid_of_name")
_add_rights("pg_has_role", "regrole", "pg_oid_of_name")


@function("pg_size_pretty(int8) text", "pg_size_pretty(numeric) text")
def _size_pretty(size: int | Decimal) -> str:
    if abs(int(size)) < 10 << 10:
        return f"{Decimal(size).normalize():f} bytes"
    halves, units = abs(int(size)) >> 9, ["kB", "MB", "GB", "TB", "PB"]
    while halves >= (20 << 10) - 1 and len(units) > 1:
        halves, units = halves >> 10, units[1:]
    return f"{'-' if size < 0 else ''}{(halves + 1) // 2} {units[0]}"


def _rows(*columns: tuple[str, Type, str]) -> Expr:
    """Return the result of a function with several columns, each given by a list of its values."""
    return Expr(
        "", RECORD, [(name, Expr(f"unnest(CAST({sql} AS {kind.engine}[]))", kind)) for name, kind, sql in columns]
    )


def _each(items: str, value: str) -> str:
    return f"list_transform({items}, lambda item, place: {value})"


@form("pg_get_keywords() setof record")
def _keywords(_: Call) -> Expr:
    columns = {"word": TEXT, "catcode": Type("char"), "barelabel": BOOL, "catdesc": TEXT, "baredesc": TEXT}
    return _rows(*[(name, kind, f"pg_keywords('{name}')") for name, kind in columns.items()])


@form("_pg_expandarray(any) setof record")
def _expanded(_: Call, array: Expr) -> Expr:
    element = require(array.type.element, f"_pg_expandarray({array.type.name})")
    return _rows(("x", element, array.sql), ("n", INT4, _each(array.sql, "place")))


@form("_pg_truetypid(record, record) oid", "_pg_truetypmod(record, record) int4")
def _of_base_type(how: Call, attribute: Expr, kind: Expr) -> str:
    """Given the rows of a column and of its type, look through a domain."""
    known = {name: one.sql for name, one in (*fields(attribute), *fields(kind))}
    base, own = ("typbasetype", "atttypid") if how.name.endswith("id") else ("typtypmod", "atttypmod")
    require(known.keys() >= {"typtype", base, own}, f"{how.name} of these rows", "pass pg_attribute and pg_type")
    return f"CASE {known['typtype']} WHEN 'd' THEN {known[base]} ELSE {known[own]} END"


@form("aclexplode(aclitem[]) setof record")
def _grants(_: Call, items: Expr) -> Expr:
    """Each item is from `Session.granted`, and so has one right of the only role."""
    right = "CASE regexp_extract(item, '=(.)/', 1) WHEN 'r' THEN 'SELECT' WHEN 'U' THEN 'USAGE' ELSE 'CONNECT' END"
    values = {"grantor": (Type("oid"), str(OWNER)), "grantee": (Type("oid"), str(OWNER))}
    values |= {"privilege_type": (TEXT, right), "is_grantable": (BOOL, "false")}
    return _rows(*[(name, kind, _each(items.sql, value)) for name, (kind, value) in values.items()])


@form("pg_options_to_table(text[]) setof record")
def _options(_: Call, options: Expr) -> Expr:
    name, value = "split_part(item, '=', 1)", "CASE WHEN '=' IN item THEN item[strpos(item, '=') + 1:] END"
    return _rows(("option_name", TEXT, _each(options.sql, name)), ("option_value", TEXT, _each(options.sql, value)))


@form("pg_partition_tree(regclass) setof record")
def _partitions(_: Call, table: Expr) -> Expr:
    columns = {"relid": table.type, "parentrelid": table.type, "isleaf": BOOL, "level": INT4}
    nothing = f"CASE WHEN pg_none({table.sql}) IS NULL THEN [] END"
    return _rows(*[(name, kind, nothing) for name, kind in columns.items()])


@form("pg_available_extensions() setof record", "pg_available_extension_versions() setof record")
def _extensions(how: Call) -> Expr:
    columns = [one for one in RELATIONS["pg_catalog", how.name].attributes if not one.name.startswith("installed")]
    return _rows(*[(one.name, type_of(one.type), "[]") for one in columns])


_NAMING: Final = re.compile("regclass|pg_index_definition|pg_constraint_definition")
OF_OBJECTS: Final = frozenset(
    ["regclass", *[name for name, rows in SIGNATURES.items() if any([_NAMING.search(repr(row)) for row in rows])]]
)
"""The type and the functions that need the description of every table."""
