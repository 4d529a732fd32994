/**
 * Decodes documents with a Standard Schema (standardschema.dev), such as those of zod, valibot and arktype.
 *
 * TypeScript's types are erased at run time; a schema restores dates, decimals and other values that JSON holds as
 * strings.
 */

import { EncodingError } from "../base/errors.js";
import { invalidArgument } from "../base/validation.js";

/** A schema of any library that follows Standard Schema, version 1. */
export interface Schema<T> {
  /** The Standard Schema interface. */
  readonly "~standard": {
    /** Validates and converts a value. */
    readonly validate: (value: unknown) => SchemaResult<T> | Promise<SchemaResult<T>>;
  };
}

/** Option of reads that parse the document. */
export interface TypeOption<T> {
  /** A schema that validates the document and converts values such as dates and decimals. */
  readonly type?: Schema<T>;
}

/** The result of schema validation. */
export interface SchemaResult<T> {
  /** The parsed value, on success. */
  readonly value?: T;
  /** The validation errors; undefined on success. */
  readonly issues?: readonly SchemaIssue[] | undefined;
}

/** One validation error. */
export interface SchemaIssue {
  /** The error message. */
  readonly message: string;
  /** The path of the invalid field. */
  readonly path?: readonly (PropertyKey | SchemaPathPart)[] | undefined;
}

/** One segment of a field path. */
export interface SchemaPathPart {
  /** The field name or array index. */
  readonly key: PropertyKey;
}

const ISSUES_SHOWN = 3;

/**
 * Parse a value, such as a query row, with a schema.
 *
 * ```ts
 * const User = z.object({ name: z.string(), joined: z.coerce.date() });
 * const user = await readAs(row, User); // user.joined is a Date
 * ```
 *
 * @throws EncodingError with the paths of the invalid fields.
 */
export async function readAs<T>(value: unknown, schema: Schema<T>, what = "the value"): Promise<T> {
  const read = await checkSchema(schema)["~standard"].validate(value);
  if (read.issues !== undefined) {
    const { _key: key } = Object(value) as { _key?: unknown };
    throw schemaMismatch(what, read.issues, typeof key === "string" ? key : undefined);
  }
  return read.value as T;
}

/** Throws ConfigurationError unless the argument is a Standard Schema. */
export function checkSchema<T>(schema: Schema<T>): Schema<T> {
  if (typeof (schema as Partial<Schema<T>> | null)?.["~standard"]?.validate !== "function") {
    throw invalidArgument("type", "a Standard Schema, such as one from zod, valibot or arktype", schema);
  }
  return schema;
}

/** The error for a value that a schema refuses. */
export function schemaMismatch(what: string, issues: readonly SchemaIssue[], key?: string): EncodingError {
  const messages = issues.slice(0, ISSUES_SHOWN).map((issue) => `${pathPrefix(issue)}${issue.message}`);
  const field = namesOf(issues[0]).join(".");
  return new EncodingError(`${what} does not match the requested type: ${messages.join("; ")}`, {
    ...(key !== undefined && { key }),
    ...(field !== "" && { field }),
  });
}

/** Parses a document with the schema, if there is one. `label` names it in errors. */
export async function parseDocument<T>(
  document: unknown,
  schema: Schema<T> | undefined,
  label: { toString(): string },
): Promise<T | null> {
  return document === null || schema === undefined
    ? (document as T | null)
    : readAs(document, schema, label.toString());
}

function pathPrefix(issue: SchemaIssue): string {
  const names = namesOf(issue);
  return names.length === 0 ? "" : `/${names.join("/")}: `;
}

function namesOf(issue: SchemaIssue | undefined): string[] {
  return issue?.path?.map((part) => String(typeof part === "object" ? part.key : part)) ?? [];
}
