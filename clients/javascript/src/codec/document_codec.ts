/** Converts between an application's documents and stored ones, with or without a schema. */

import { ConfigurationError, EncodingError, withFacts } from "../base/errors.js";
import { isObject } from "../base/shapes.js";
import { type DocumentKey, isUrn } from "../operations/addresses.js";
import type { DocumentUpdate } from "../operations/document_queries.js";
import type { Document } from "../operations/entities.js";
import { storedFields } from "../operations/system_attributes.js";
import { sortPaths } from "../values/filters.js";
import { encodeDocument } from "../values/json.js";
import { checkSchema, type Schema, schemaMismatch, type SchemaResult } from "../values/schema.js";
import { isFields, keepPrecision, mapFields, revive, withoutAbsent } from "../zod/field_decoding.js";
import { childPath, encodeField, isPreserved, parseStored } from "../zod/field_encoding.js";
import { storedDefault } from "../zod/json_schema.js";
import { type WriterSchema, writerSchemaOf } from "../zod/writer_schema.js";
import { encodeConditions, encodePatch, encodeUpdate, mayBreakConstraint, schemasAt } from "./operands.js";
import { keepUndeclared } from "./undeclared_fields.js";
import { ANY, elementsOf, isCodec, isZod, memberOf, unwrap, variantsOf, type ZodSchema } from "../zod/zod_schemas.js";

const UPDATE_OPERATOR =
  /^\$(?:set|unset|inc|mul|min|max|push|pop|pull|pullAll|addToSet|setOnInsert|rename|currentDate|bit)$/;
const SYSTEM_ATTRIBUTES = ["_key", "_rev", "_id"];

/** A document to write. */
export interface EncodedDocument {
  /** Its own key, if it has one. */
  readonly key: DocumentKey | undefined;
  readonly json: string;
  readonly isEdge: boolean;
}

/** The conversions of one document type. Only the schemas of zod reveal their fields; others see whole documents. */
export class DocumentCodec {
  readonly #schema: Schema<unknown> | undefined;
  readonly #root: ZodSchema;
  #shape: [string, ZodSchema][] | undefined;

  constructor(schema: Schema<unknown> | undefined) {
    this.#schema = schema === undefined ? undefined : checkSchema(schema);
    this.#root = isZod(schema) ? schema : ANY;
  }

  /** What the type declares; undefined unless it is of zod. */
  get writerSchema(): WriterSchema | undefined {
    return this.#root === ANY ? undefined : writerSchemaOf(this.#root);
  }

  /** Converts a document that was read to a plain value with `_key` and `_rev`. */
  decode(stored: Document): unknown {
    const identity = identityOf(stored);
    if (this.#schema === undefined) {
      return { ...identity, ...storedFields(stored) };
    }
    const declared = this.#parse(stored, "the document");
    const parsed = keepUndeclared([this.#root], withHiddenAttributes(storedFields(stored), stored), declared) as object;
    // Assigning keeps the class of a transformed value.
    return Object.assign(Object.getPrototypeOf(parsed) === Object.prototype ? { ...parsed } : parsed, identity);
  }

  /** Like `decode`, for a document that lacks some of its fields. */
  decodePartial(stored: Document): unknown {
    const fields = storedFields(stored);
    try {
      return {
        ...identityOf(stored),
        ...((this.#root === ANY ? fields : parseFields(this.#root, fields)) as Document),
      };
    } catch (error) {
      const key = String(stored["_key"]);
      throw withFacts(error, ` (in the document ${key})`, { key });
    }
  }

  /** Converts the value at a path, or one of its elements if it is an array. */
  decodeElement(path: string, stored: unknown): unknown {
    if (this.#root === ANY) {
      return stored;
    }
    const field = schemasAt([this.#root], path);
    const schemas = [...elementsOf(elementsOf(field)), ...elementsOf(field), ...field];
    const fitting = schemas.find((each) => !each.safeParse(revive(each, stored)).error);
    return parseFields(fitting ?? schemas[0] ?? ANY, stored, path);
  }

  /** Converts the row of a query, which need not be a document. */
  decodeRow(row: unknown): unknown {
    if (this.#schema === undefined) {
      return row;
    }
    const given = withoutAbsent(this.#root, row);
    return isObject(given) && "_key" in given && "_rev" in given ? this.decode(given) : this.#parse(given, "the row");
  }

  get #fields(): [string, ZodSchema][] {
    const { def } = unwrap(this.#root)._zod;
    return (this.#shape ??= def.type === "object" ? Object.entries(def.shape) : []);
  }

  /** Encodes a whole document, and makes sure that the schema can read it again. */
  encode(document: object): EncodedDocument {
    const isConverted = isCodec(this.#root) && Object.getPrototypeOf(document) !== Object.prototype;
    const given = fieldsOf(isConverted ? encodeField([this.#root], document, "") : document);
    refuseOperators(given, UPDATE_OPERATOR);
    // In a new document an undeclared field is a mistake. One that was read may have it from another writer.
    const wasRead = typeof given["_rev"] === "string";
    const fields = (isConverted ? given : encodeField([this.#root], storedFields(given), "", wasRead)) as Document;
    const key = (document as Document)["_key"] ?? given["_key"] ?? given["_id"] ?? fields["_key"] ?? undefined;
    const json = encodeDocument(this.#root === ANY ? fields : storedFields(fields));
    if (this.#schema !== undefined) {
      this.#checkReadable(parseStored(json), key, wasRead);
    }
    return { key: key as DocumentKey | undefined, json, isEdge: isEdge(fields) };
  }

  /** Encodes a JSON Merge Patch. */
  patch(changes: unknown): string {
    const fields = storedFields(fieldsOf(changes));
    refuseOperators(fields, /^\$/);
    return encodeDocument(this.#root === ANY ? fields : encodePatch([this.#root], fields));
  }

  /** Encodes the operands of a filter. */
  filter(filter: unknown): Document {
    return (this.#root === ANY ? filter : encodeConditions([this.#root], filter)) as Document;
  }

  /** Encodes the operands of an update. */
  update(changes: unknown): object {
    return (this.#root === ANY ? changes : encodeUpdate([this.#root], changes)) as object;
  }

  /** Adds to an encoded upsert the defaults that are computed, such as the time, and so not in the writer schema. */
  withComputedDefaults(update: DocumentUpdate<Document>): object {
    const changed = Object.values(update).flatMap((paths) =>
      Array.isArray(paths) ? (paths as string[]) : Object.keys(Object(paths) as object),
    );
    const computed = this.#fields
      .filter(([name]) => !SYSTEM_ATTRIBUTES.includes(name) && this.writerSchema?.defaults.has(name) !== true)
      .filter(([name]) => !changed.some((path) => path === name || path.startsWith(`${name}.`)))
      .map(([name, field]) => [name, storedDefault(field)] as const)
      .filter(([, value]) => value !== undefined);
    return computed.length === 0
      ? update
      : { ...update, setOnInsert: { ...Object.fromEntries(computed), ...update.setOnInsert } };
  }

  /** Whether only the result of an update shows that it meets the constraints of the schema. */
  mayBreakConstraint(changes: unknown): boolean {
    return this.#root !== ANY && mayBreakConstraint(this.#root, changes);
  }

  /** Throws ConfigurationError if the schema lacks one of these fields. */
  checkPaths(paths: readonly unknown[]): void {
    for (const path of paths) {
      if (typeof path === "string") {
        schemasAt([this.#root], path);
      }
    }
  }

  /** Checks the fields of a sort and a projection. */
  checkSelection({ sort, fields }: { readonly sort?: unknown; readonly fields?: unknown }): void {
    this.checkPaths(sortPaths(sort)?.map((path) => path.replace(/^-/, "")) ?? []);
    this.checkPaths(isObject(fields) ? Object.keys(fields) : [fields].flat());
  }

  #checkReadable(stored: Document, key: unknown, wasRead: boolean): void {
    const { value, issues } = this.#validate({ ...stored, _key: key ?? "new", _rev: "1" });
    const relevant = issues?.filter(({ path }) => !SYSTEM_ATTRIBUTES.includes(path?.[0] as string)) ?? [];
    if (relevant.length > 0) {
      throw schemaMismatch("the document", relevant);
    }
    if (this.#root !== ANY || issues !== undefined) {
      return;
    }
    const declared = keepPrecision(stored, value, true);
    if (!isPreserved(wasRead ? keepUndeclared([ANY], stored, declared) : declared, stored)) {
      throw new EncodingError("the schema would drop or change a field of the document: declare it, or use z.codec");
    }
  }

  #parse(stored: unknown, label: string): unknown {
    const { value, issues } = this.#validate(stored);
    if (issues !== undefined) {
      const { _key: key } = Object(stored) as Document;
      throw typeof key === "string" ? schemaMismatch(`${label} ${key}`, issues, key) : schemaMismatch(label, issues);
    }
    return keepPrecision(stored, value, this.#root === ANY);
  }

  #validate(stored: unknown): SchemaResult<unknown> {
    let result: SchemaResult<unknown> | Promise<unknown>;
    try {
      const input = this.#inputOf(stored);
      if (this.#root !== ANY) {
        const { data, error } = this.#root.safeParse(input);
        return { value: data, issues: error?.issues };
      }
      result = (this.#schema as Schema<unknown>)["~standard"].validate(input);
    } catch (cause) {
      throw new EncodingError("the schema threw an error, or is asynchronous", { cause });
    }
    if (result instanceof Promise) {
      result.catch(() => undefined);
      throw new ConfigurationError("the schema must be synchronous: run asynchronous checks before the call");
    }
    return result;
  }

  /** Hides the system attributes, which a strict schema would refuse unless it declares them. */
  #inputOf(stored: unknown): unknown {
    if (!isFields(stored) || !("_key" in stored)) {
      return revive(this.#root, stored);
    }
    const { def } = this.#root._zod;
    if (def.type === "object" && !SYSTEM_ATTRIBUTES.some((name) => name in def.shape)) {
      // It never looks at them, and defining them is slow.
      return revive(this.#root, storedFields(stored));
    }
    return withHiddenAttributes(revive(this.#root, withHiddenAttributes(storedFields(stored), stored)), stored);
  }
}

/** Whether these fields make a document an edge: `_from` and `_to`, each an id or a URN. */
export function isEdge({ _from, _to }: Document): boolean {
  return [_from, _to].every((end) => isUrn(end) || (typeof end === "string" && end.includes("/")));
}

function withHiddenAttributes(fields: unknown, stored: Document): unknown {
  for (const name of SYSTEM_ATTRIBUTES) {
    Object.defineProperty(fields, name, { value: stored[name] });
  }
  return fields;
}

/** A document that a transaction has created has no revision yet. */
function identityOf({ _key, _rev }: Document): Document {
  return { ...(_key !== undefined && { _key }), ...(typeof _rev === "string" && { _rev }) };
}

/** The fields of a Map or an object with `toJSON` are known only after encoding it. */
function fieldsOf(document: unknown): Document {
  return isFields(document) ? document : parseStored(encodeDocument(document));
}

function refuseOperators(fields: object, pattern: RegExp): void {
  const operator = Object.keys(fields).find((name) => pattern.test(name));
  if (operator !== undefined) {
    throw new ConfigurationError(
      `${operator} would be stored as a field; to apply an operator, call update(key, { set: { ... } })`,
    );
  }
}

/** Parses the fields that are present, each by its own schema. */
function parseFields(schema: ZodSchema, stored: unknown, path = ""): unknown {
  const kinds = Array.isArray(stored) ? ["array"] : isFields(stored) ? ["object", "record"] : [];
  const containers = variantsOf(schema, stored).filter(({ _zod }) => kinds.includes(_zod.def.type));
  const parseMember = (value: unknown, name: string | number): unknown => {
    const members = containers.flatMap((container) => memberOf(container, String(name)) ?? []);
    const fitting = members.length > 1 ? members.find((each) => !each.safeParse(revive(each, value)).error) : undefined;
    return parseFields(fitting ?? members[0] ?? ANY, value, childPath(path, String(name)));
  };
  if (containers.length > 0) {
    return Array.isArray(stored) ? stored.map(parseMember) : mapFields(stored as object, parseMember);
  }
  const { data, error } = schema.safeParse(revive(schema, stored));
  if (error !== undefined) {
    throw withFacts(schemaMismatch(path || "the document", error.issues), "", path === "" ? {} : { field: path });
  }
  return keepPrecision(stored, data, schema === ANY);
}
