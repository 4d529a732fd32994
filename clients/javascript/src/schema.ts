/**
 * Decodes documents with a Standard Schema (standardschema.dev), such as those of zod, valibot and arktype.
 *
 * TypeScript's types are erased at run time; a schema restores dates, decimals and other values that JSON holds as
 * strings.
 */

import { ConfigurationError, EncodingError } from "./errors.js";

/** A schema of any library that follows Standard Schema, version 1. */
export interface Schema<T> {
  /** Where the standard has it. */
  readonly "~standard": {
    /** Reads a value. */
    readonly validate: (value: unknown) => SchemaResult<T> | Promise<SchemaResult<T>>;
  };
}

/** What reading a document takes. */
export interface TypeOption<T> {
  /** A schema that the document is read by: dates, decimals and the like become such. */
  readonly type?: Schema<T>;
}

/** What a schema makes of a value, or what is wrong with that. */
export interface SchemaResult<T> {
  /** What was read, if nothing is wrong. */
  readonly value?: T;
  /** What is wrong; undefined if nothing is. */
  readonly issues?: readonly SchemaIssue[] | undefined;
}

/** One thing that is wrong with a value. */
export interface SchemaIssue {
  /** What. */
  readonly message: string;
  /** Where. */
  readonly path?: readonly (PropertyKey | SchemaPathPart)[] | undefined;
}

/** A step on the way to a member. */
export interface SchemaPathPart {
  /** The member's name, or its place. */
  readonly key: PropertyKey;
}

const ISSUES_SHOWN = 3;

/**
 * Read what a query or an iteration gave as a schema has it.
 *
 * ```ts
 * const User = z.object({ name: z.string(), joined: z.coerce.date() });
 * const user = await readAs(row, User); // user.joined is a Date
 * ```
 *
 * @throws EncodingError, which says where, when the value is none.
 */
export async function readAs<T>(value: unknown, schema: Schema<T>, what = "the value"): Promise<T> {
  const standard = (schema as Partial<Schema<T>> | null)?.["~standard"];
  if (typeof standard?.validate !== "function") {
    throw new ConfigurationError("a type to read documents as is a schema: of zod, valibot, arktype, ...");
  }
  const read = await standard.validate(value);
  if (read.issues === undefined) {
    return read.value as T;
  }
  const said = read.issues.slice(0, ISSUES_SHOWN).map((issue) => `${placeOf(issue)}${issue.message}`);
  throw new EncodingError(`${what} is not of the type asked for: ${said.join("; ")}`);
}

function placeOf({ path = [] }: SchemaIssue): string {
  const place = path.map((part) => `/${String(typeof part === "object" ? part.key : part)}`).join("");
  return place === "" ? "" : `${place}: `;
}
