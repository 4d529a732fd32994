"""The queries of PostgreSQL's system catalogs, for release 13 and later."""

from __future__ import annotations

from typing import Final

__all__ = ["COLUMNS", "CONSTRAINTS", "INDEXES", "OTHER_OBJECTS", "SCHEMAS", "SEQUENCES", "TABLES", "TYPES"]


def _is_users(catalog: str, oid: str) -> str:
    """The condition that an object is not part of an extension."""
    return (
        f"NOT EXISTS (SELECT FROM pg_depend WHERE classid = '{catalog}'::regclass AND objid = {oid} AND deptype = 'e')"
    )


def _column_names(relation: str, numbers: str) -> str:
    return f"""ARRAY(SELECT attname::text FROM unnest({numbers}) WITH ORDINALITY AS k (number, at)
        JOIN pg_attribute ON attrelid = {relation} AND attnum = k.number ORDER BY k.at)"""


SCHEMAS: Final = "SELECT nspname AS name FROM pg_namespace WHERE nspname !~ '^pg_|^information_schema$' ORDER BY 1"

TABLES: Final = f"""
SELECT c.oid, nspname AS schema, relname AS name, obj_description(c.oid, 'pg_class') AS comment,
    CASE relkind WHEN 'r' THEN 'ONLY ' ELSE '' END || c.oid::regclass::text AS sql
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'p') AND nspname = ANY (%(schemas)s) AND {_is_users("pg_class", "c.oid")}
    AND NOT (relispartition AND EXISTS (
        SELECT FROM pg_partition_ancestors(c.oid) a JOIN pg_class p ON p.oid = a.relid
        JOIN pg_namespace pn ON pn.oid = p.relnamespace WHERE p.oid <> c.oid AND pn.nspname = ANY (%(schemas)s)))
ORDER BY nspname <> 'public', nspname, relname"""

TYPES: Final = """
SELECT t.oid, typname AS name, typtype AS kind, typbasetype AS base, typtypmod AS modifier, typrelid AS relation,
    typelem AS element, typelem <> 0 AND typlen = -1 AS is_array, typnotnull AS is_required,
    pg_get_expr(typdefaultbin, 0) AS default,
    ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) AS labels
FROM pg_type t"""

COLUMNS: Final = """
SELECT attrelid AS owner, attname AS name, atttypid AS type, atttypmod AS modifier, attnotnull AS is_required,
    format_type(atttypid, atttypmod) AS type_sql, pg_get_expr(adbin, adrelid) AS default,
    attgenerated <> '' AS is_generated, col_description(attrelid, attnum) AS comment,
    NOT coalesce(collisdeterministic, true) AS ignores_case,
    CASE collprovider WHEN 'c' THEN collcollate::text WHEN 'i' THEN 'ICU' WHEN 'd' THEN (
        SELECT CASE to_jsonb(b) ->> 'datlocprovider' WHEN 'i' THEN 'ICU' WHEN 'b' THEN 'C' ELSE datcollate::text END
        FROM pg_database b WHERE datname = current_database())
    END !~* '^(C|POSIX|C[.]UTF-?8)$' AS is_collated,
    CASE WHEN attidentity <> '' THEN pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass::oid
        ELSE (SELECT min(refobjid) FROM pg_depend JOIN pg_sequence ON seqrelid = refobjid
            WHERE classid = 'pg_attrdef'::regclass AND objid = d.oid AND refclassid = 'pg_class'::regclass)
    END AS sequence
FROM pg_attribute LEFT JOIN pg_attrdef d ON adrelid = attrelid AND adnum = attnum
    LEFT JOIN pg_collation l ON l.oid = attcollation
WHERE attnum > 0 AND NOT attisdropped ORDER BY attrelid, attnum"""

CONSTRAINTS: Final = f"""
SELECT greatest(conrelid, contypid) AS owner, conname AS name, contype AS kind, convalidated AS is_valid,
    {_column_names("conrelid", "conkey")} AS columns, confrelid AS parent,
    {_column_names("confrelid", "confkey")} AS referenced, confdeltype AS on_delete, confupdtype AS on_update,
    confmatchtype = 'f' AS matches_fully, to_jsonb(c) ->> 'confdelsetcols' IS NOT NULL AS clears_some,
    coalesce(pg_get_expr(conbin, conrelid), pg_get_constraintdef(oid)) AS sql
FROM pg_constraint c WHERE contype IN ('p', 'c', 'f', 'x') AND (contype <> 'f' OR conparentid = 0) ORDER BY conname"""

INDEXES: Final = f"""
SELECT indrelid AS owner, relname AS name, indisunique AS is_unique, pg_get_expr(indpred, indrelid) AS predicate,
    amname IN ('btree', 'hash', 'brin') AND indisvalid AS is_ordinary, pg_get_indexdef(indexrelid) AS sql,
    ARRAY(SELECT pg_get_indexdef(indexrelid, k, false) FROM generate_series(1, indnkeyatts) k ORDER BY k) AS keys,
    {_column_names("indrelid", "(indkey::int2[])[indnkeyatts:]")} AS included,
    NOT to_jsonb(i) @> '{{"indnullsnotdistinct": true}}' AS are_nulls_distinct,
    ARRAY(SELECT NOT coalesce(collisdeterministic, true) FROM unnest(indcollation::oid[]) WITH ORDINALITY AS k (id, at)
        LEFT JOIN pg_collation l ON l.oid = k.id ORDER BY k.at) AS ignores_case
FROM pg_index i JOIN pg_class c ON c.oid = indexrelid JOIN pg_am a ON a.oid = relam
WHERE NOT indisprimary AND NOT indisexclusion AND relnamespace <> 'pg_catalog'::regnamespace ORDER BY relname"""

SEQUENCES: Final = f"""
SELECT c.oid, nspname AS schema, relname AS name, c.oid::regclass::text AS sql, seqincrement AS step,
    seqcycle AS cycles, has_schema_privilege(n.oid, 'USAGE') AND has_sequence_privilege(c.oid, 'SELECT') AS is_readable
FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid JOIN pg_namespace n ON n.oid = relnamespace
WHERE {_is_users("pg_class", "c.oid")} ORDER BY nspname <> 'public', nspname, relname"""

OTHER_OBJECTS: Final = f"""
WITH relations AS (
    SELECT c.*, c.oid::regclass::text AS name, coalesce(pg_partition_root(c.oid)::oid, c.oid) AS root
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE nspname = ANY (%(schemas)s) AND {_is_users("pg_class", "c.oid")})
SELECT root AS owner,
    CASE relkind WHEN 'v' THEN 'view ' WHEN 'm' THEN 'materialized view ' ELSE 'foreign table ' END || name AS what
    FROM relations WHERE relkind IN ('v', 'm', 'f') AND NOT relispartition
UNION ALL SELECT root, 'trigger ' || tgname || ' of ' || name
    FROM relations r JOIN pg_trigger ON tgrelid = r.oid WHERE NOT tgisinternal AND tgparentid = 0
UNION ALL SELECT root, 'rule ' || rulename || ' of ' || name
    FROM relations r JOIN pg_rewrite ON ev_class = r.oid WHERE rulename <> '_RETURN'
UNION ALL SELECT root, 'row security policy ' || polname || ' of ' || name
    FROM relations r JOIN pg_policy ON polrelid = r.oid
UNION ALL SELECT root, 'partitioning of ' || name || ': one collection has all its rows'
    FROM relations WHERE relkind = 'p' AND NOT relispartition
UNION ALL SELECT root, 'index ' || i.relname || ': it is on the partition ' || name || ' alone'
    FROM relations r JOIN pg_index ON indrelid = r.oid JOIN pg_class i ON i.oid = indexrelid
    WHERE r.relispartition AND NOT i.relispartition
UNION ALL SELECT root, 'constraint ' || conname || ': it is on the partition ' || name || ' alone'
    FROM relations r JOIN pg_constraint ON conrelid = r.oid
    WHERE relispartition AND contype IN ('c', 'f') AND coninhcount = 0 AND conparentid = 0
UNION ALL SELECT inhparent,
    'inheritance of ' || inhrelid::regclass::text || ' from ' || name || ': each collection has only its own rows'
    FROM relations r JOIN pg_inherits ON inhparent = r.oid WHERE relkind = 'r'
UNION ALL SELECT 0, CASE prokind WHEN 'p' THEN 'procedure ' ELSE 'function ' END || p.oid::regprocedure::text
    FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
    WHERE nspname = ANY (%(schemas)s) AND NOT EXISTS (
        SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype IN ('e', 'i'))
UNION ALL SELECT 0, 'extension ' || extname || ', with its functions and tables'
    FROM pg_extension WHERE extname <> 'plpgsql'
UNION ALL SELECT 0, 'event trigger ' || evtname FROM pg_event_trigger
UNION ALL SELECT 0, 'publication ' || pubname FROM pg_publication
UNION ALL SELECT 0, 'large objects: ' || count(*) FROM pg_largeobject_metadata HAVING count(*) > 0
UNION ALL SELECT 0, 'roles and their privileges' WHERE EXISTS (SELECT FROM relations WHERE relacl IS NOT NULL)
ORDER BY what"""
