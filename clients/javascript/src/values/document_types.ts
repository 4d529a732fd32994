/** Types that check filters, sorts, patches and updates against the document type of a collection. */

/** The attributes that the database computes for every document. */
export interface SystemAttributes {
  /** The document's name, or its UUID if it has no name. */
  readonly _key: string;
  /** `collection/key`. */
  readonly _id: string;
  /** The version, which `ifMatch` accepts. */
  readonly _rev: string;
}

/** A document with its system attributes, which filters and sorts can name. */
export type Stored<T> = T & SystemAttributes;

/** Any object if the collection is untyped. Interfaces are not assignable to `Document`, which has an index signature. */
export type UntypedInput<T> = Record<string, unknown> extends T ? (string extends keyof T ? object : never) : never;

/** Values that are replaced as a whole, and that paths do not descend into. */
export type AtomicValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | readonly unknown[]
  | ArrayBuffer
  | ArrayBufferView
  | Pick<Date, "toJSON">
  | Pick<number, "toFixed">;

/** The dotted paths of a type. Only five levels are checked, so that recursive types compile. */
export type FieldPath<T, Depth extends unknown[] = []> = unknown extends T
  ? string
  : T extends AtomicValue
    ? never
    : Depth["length"] extends 5
      ? string
      : { [K in keyof T & string]: K | `${K}.${FieldPath<T[K], [...Depth, unknown]>}` }[keyof T & string];

/** The type of the value at a dotted path. */
export type FieldValue<T, P> = unknown extends T
  ? unknown
  : T extends AtomicValue
    ? never
    : P extends keyof T
      ? T[P]
      : P extends `${infer Head extends keyof T & string}.${infer Rest}`
        ? FieldValue<T[Head], Rest>
        : string extends P
          ? unknown
          : never;

/** The element type of an array field; `never` for other fields. */
export type ElementOf<V> = unknown extends V ? unknown : V extends readonly (infer E)[] ? E : never;

/** A value to compare a field with. Null also matches a missing field. */
export type FilterValue<V> = Exclude<V, undefined> | null;

/** A RegExp, if the field can be a string. */
export type PatternFor<V> = V extends string ? RegExp : never;

/** A value, a pattern or operators for a field of type `V`. */
export type FieldCondition<V> = FilterValue<V> | PatternFor<V> | FilterOperators<V>;

/** A type in which each array may also be one of its elements. */
export type WithElements<T> = unknown extends T
  ? T
  : T extends readonly (infer E)[]
    ? T | (E extends readonly unknown[] ? E : WithElements<E>)
    : T extends AtomicValue
      ? T
      : { [K in keyof T]: WithElements<T[K]> };

/** The filter operators for a field of type `V`. All that are given must match. */
export interface FilterOperators<V> {
  /** Equal to the value. */
  readonly $eq?: FilterValue<V>;
  /** Not equal to the value. */
  readonly $ne?: FilterValue<V>;
  /** Greater than the value. */
  readonly $gt?: NonNullable<V>;
  /** At least the value. */
  readonly $gte?: NonNullable<V>;
  /** Less than the value. */
  readonly $lt?: NonNullable<V>;
  /** At most the value. */
  readonly $lte?: NonNullable<V>;
  /** Equal to one of the values. */
  readonly $in?: readonly (FilterValue<V> | PatternFor<V>)[];
  /** Equal to none of the values. */
  readonly $nin?: readonly (FilterValue<V> | PatternFor<V>)[];
  /** Whether the field is present, even if null. */
  readonly $exists?: boolean;
  /** The array contains the element. */
  readonly $has?: ElementOf<V>;
  /** The array contains all of the elements. */
  readonly $all?: readonly ElementOf<V>[];
  /** The array has this length. */
  readonly $size?: V extends readonly unknown[] ? number : never;
  /** One element of the array meets all of the conditions. */
  readonly $elemMatch?: V extends readonly (infer E)[]
    ? FilterOperators<E> | (E extends AtomicValue ? never : Filter<E>)
    : never;
  /** The string contains the substring, or the array the element. */
  readonly $contains?: V extends string | readonly string[] ? string : never;
  /** The string contains the substring, ignoring case. */
  readonly $icontains?: V extends string ? string : never;
  /** The string has the prefix. */
  readonly $startsWith?: V extends string ? string : never;
  /** The string has a match of the regular expression. */
  readonly $regex?: V extends string ? string | RegExp : never;
  /** The flags of `$regex`: `i`, `m`, `s` and `x`. */
  readonly $options?: string;
  /** The conditions do not all match. */
  readonly $not?: FilterOperators<V> | PatternFor<V>;
}

/** The operators that combine filters. */
export interface LogicalOperators<T> {
  /** All filters match. */
  readonly $and?: readonly Filter<T>[];
  /** At least one filter matches. */
  readonly $or?: readonly Filter<T>[];
  /** None of the filters matches. */
  readonly $nor?: readonly Filter<T>[];
  /** The filter does not match. */
  readonly $not?: Filter<T>;
}

/** Conditions by field path, all of which must match: `{ age: { $gte: 18 }, "address.city": "Bonn" }`. */
export type Filter<T> = LogicalOperators<T> & {
  readonly [P in FieldPath<Stored<T>>]?: FieldCondition<FieldValue<Stored<T>, P>>;
};

/** A field path to sort by. A leading `-` means descending. */
export type SortField<T> = FieldPath<Stored<T>> | `-${FieldPath<Stored<T>>}`;

/** Ascending or descending. */
export type SortDirection = 1 | -1 | "asc" | "desc";

/** One sort field or several, or directions by path. */
export type SortOrder<T> =
  | SortField<T>
  | readonly (SortField<T> | readonly [FieldPath<Stored<T>>, SortDirection])[]
  | Readonly<Partial<Record<FieldPath<Stored<T>>, SortDirection>>>;

/** By path: 1 to include it, 0 to exclude it, or a `$slice` of a count or of `[start, count]`. */
export type ProjectionMapping<T> = Readonly<
  Partial<
    Record<
      FieldPath<Stored<WithElements<T>>>,
      0 | 1 | boolean | Readonly<Record<"$slice", number | readonly [number, number]>>
    >
  >
>;

/** The result of selecting the paths `P` of a document. */
export type Projection<T, P extends string> = string extends keyof T
  ? T
  : T extends AtomicValue
    ? T
    : {
        [K in keyof T as K extends (P extends `${infer Head}.${string}` ? Head : P) ? K : never]: K extends P
          ? T[K]
          : Projection<T[K], P extends `${K & string}.${infer Rest}` ? Rest : never>;
      };

/** A JSON Merge Patch of a document. Null removes a field, so only optional and nullable fields accept it. */
export type MergePatch<T> = unknown extends T
  ? unknown
  : T extends AtomicValue
    ? T
    : {
        readonly [K in keyof T]?:
          MergePatch<T[K]> | undefined | (undefined extends T[K] ? null : string extends K ? null : never);
      };

/** New values by field path. */
export type FieldValues<T> = { readonly [P in FieldPath<T>]?: Exclude<FieldValue<T, P>, undefined> };

/** The amount to add to a number or a duration. A decimal that is stored as a string takes a numeric string. */
export type Increment<V> = unknown extends V
  ? unknown
  : V extends string
    ? `${number}`
    : V extends bigint | Pick<number, "toFixed">
      ? V | number
      : V extends Record<"negated", unknown>
        ? V
        : never;

/** An array element by field path, or several as `{ $each: [...] }`. */
export type ArrayElements<T> = {
  readonly [P in FieldPath<T>]?:
    ElementOf<FieldValue<T, P>> | Readonly<Record<"$each", readonly ElementOf<FieldValue<T, P>>[]>>;
};

/** Elements to insert into an array, and what then becomes of it. */
export interface PushModifiers<E> {
  /** The elements. */
  readonly $each: readonly E[];
  /** Where to insert them; negative counts from the end. Default: at the end. */
  readonly $position?: number;
  /** The direction to sort the array in, or directions by path. */
  readonly $sort?: 1 | -1 | Readonly<Partial<Record<FieldPath<E>, 1 | -1>>>;
  /** How many elements to keep; negative keeps the last ones. */
  readonly $slice?: number;
}

/** A condition on the elements of an array field. */
export type ElementCondition<V> = NonNullable<FilterOperators<V>["$elemMatch"]> | PatternFor<ElementOf<V>>;

/** The changes of an update, by field path. No path may be changed twice. */
export interface UpdateOperators<T> {
  /** Values to store. Null is stored as null. */
  readonly set?: FieldValues<T>;
  /** Fields to remove. */
  readonly unset?: readonly FieldPath<T>[];
  /** Amounts to add exactly. A missing field counts as 0. */
  readonly inc?: { readonly [P in FieldPath<T>]?: Increment<FieldValue<T, P>> };
  /** Values to store if they are less than the current ones. */
  readonly min?: FieldValues<T>;
  /** Values to store if they are greater than the current ones. */
  readonly max?: FieldValues<T>;
  /** Elements to append. */
  readonly push?: {
    readonly [P in FieldPath<T>]?: ElementOf<FieldValue<T, P>> | PushModifiers<ElementOf<FieldValue<T, P>>>;
  };
  /** Elements to append unless they are present. */
  readonly addToSet?: ArrayElements<T>;
  /** Elements to remove wherever they occur, or conditions on them. */
  readonly pull?: {
    readonly [P in FieldPath<T>]?: Exclude<ArrayElements<T>[P], undefined> | ElementCondition<FieldValue<T, P>>;
  };
}
