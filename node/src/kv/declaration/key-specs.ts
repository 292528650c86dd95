/**
 * Redis's key specifications: where the keys of a command are among its arguments, and what it does to them.
 */

/** Positions count the command's name as 0. */
export type KeyPlace =
  /** `last` counts from `first`, or from the end if it is negative. */
  | { readonly kind: 'range'; readonly first: number; readonly last: number; readonly step: number }
  /** The argument at `first` is the number of keys that follow it, `step` arguments apart. */
  | { readonly kind: 'counted'; readonly first: number; readonly step: number }
  /** The key is the value of an option. The options begin at `first`. */
  | { readonly kind: 'option'; readonly first: number; readonly keyword: string }
  /** The keys are the first half of what follows STREAMS, which is at `first` or later. */
  | { readonly kind: 'streams'; readonly first: number };

/**
 * What a command does to a key: `RO` reads it, `RW` changes it, `OW` overwrites it and `RM` removes it.
 * `access` means that its data reaches the reply or another key, which needs read permission. `insert`,
 * `update` and `delete` say how it changes, and need write permission.
 */
export type KeyAccess =
  | `RO${'' | ' access'}`
  | 'RW access'
  | 'RW update delete'
  | `${'RW' | 'OW' | 'RM'}${'' | ' access'} ${'insert' | 'update' | 'delete'}`;

export interface KeySpec {
  readonly place: KeyPlace;
  /** The most that the command can do to these keys. */
  readonly access: KeyAccess;
  /** What one request does, if that depends on its options. */
  readonly accessOf?: (args: readonly string[]) => KeyAccess;
}

/** The older description that `COMMAND INFO` also returns. A `last` of −1 is the last argument. */
export interface KeyRange {
  readonly first: number;
  readonly last: number;
  readonly step: number;
}

/** One key. Position 1 is the first argument. */
export function keyAt(position: number, access: KeyAccess): KeySpec {
  return keysFrom(position, access, { last: 0 });
}

/** By default, all arguments from this position on are keys. */
export function keysFrom(
  first: number,
  access: KeyAccess,
  { last = -1, step = 1 }: { readonly last?: number; readonly step?: number } = {},
): KeySpec {
  return { access, place: { kind: 'range', first, last, step } };
}

/** The number of keys at this position, followed by the keys. */
export function countedKeys(position: number, access: KeyAccess, { step = 1 } = {}): KeySpec {
  return { access, place: { kind: 'counted', first: position, step } };
}

/** The key that follows an option such as STORE. `command-keys.ts` must know the other options' values. */
export function keyAfter(keyword: string, firstOption: number, access: KeyAccess): KeySpec {
  return { access, place: { kind: 'option', first: firstOption, keyword } };
}

export function streamKeys(firstOption: number, access: KeyAccess): KeySpec {
  return { access, place: { kind: 'streams', first: firstOption } };
}

/**
 * Joins the specifications with fixed positions, which must be adjacent. Without any, all three numbers
 * are 0.
 */
export function keyRangeOf(specs: readonly KeySpec[]): KeyRange {
  const ranges = specs.map(({ place }) => place).filter((place) => place.kind === 'range');
  const [head] = ranges;
  const tail = ranges.at(-1);
  if (head === undefined || tail === undefined) return { first: 0, last: 0, step: 0 };
  return { first: head.first, last: tail.last < 0 ? tail.last : tail.first + tail.last, step: tail.step };
}
