/**
 * A type of `@kubernetes/client-node` as the read-only JSON that the operator sends. The library's types
 * differ from that JSON in two ways: times are `Date`s, and fields such as `from` have a leading underscore.
 * An optional field may be undefined, because JSON omits it.
 */
export type Manifest<T> = T extends Date
  ? string
  : T extends readonly (infer Item)[]
    ? readonly Manifest<Item>[]
    : T extends object
      ? {
          readonly [Field in keyof T as Field extends `_${infer Name}` ? Name : Field]:
            | Manifest<T[Field]>
            | (undefined extends T[Field] ? undefined : never);
        }
      : T;
