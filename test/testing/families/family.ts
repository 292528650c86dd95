/** Random requests for one data type, for comparison with a real Redis. */
import * as fc from '../../../node/lib/testing/fast-check.ts';

/** A request's words; one character per byte. */
export type Words = readonly string[];

export interface Family {
  /** Valid and invalid requests. They use the few keys of `keyArbitrary`, so that they interact. */
  readonly requests: fc.Arbitrary<Words>;
  /** Adds the setup commands that the requests of a run need. */
  readonly prepare?: (requests: readonly Words[]) => readonly Words[];
  /** Commands that do not guarantee the order of their elements. */
  readonly unordered: readonly string[];
  /** Why a reply may differ from that of redis-server 7.0, or undefined if it must not differ. */
  readonly difference?: (words: Words, ours: string, redis: string) => string | undefined;
}

export const keyArbitrary = fc.constantFrom('a', 'b', 'c', 'd');

export function words(...parts: (string | fc.Arbitrary<string>)[]): fc.Arbitrary<Words> {
  return fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)));
}

/** The first words, followed by repetitions of `parts`. */
export function repeated(
  first: readonly (string | fc.Arbitrary<string>)[],
  parts: readonly (string | fc.Arbitrary<string>)[],
  countMax: number,
): fc.Arbitrary<Words> {
  return fc
    .tuple(words(...first), fc.array(words(...parts), { minLength: 1, maxLength: countMax, size: 'max' }))
    .map(([begin, groups]) => [...begin, ...groups.flat()]);
}

export function joined(...parts: fc.Arbitrary<Words>[]): fc.Arbitrary<Words> {
  return fc.tuple(...parts).map((groups) => groups.flat());
}

export function optional(arbitrary: fc.Arbitrary<Words>): fc.Arbitrary<Words> {
  return fc.oneof({ arbitrary: fc.constant<Words>([]), weight: 2 }, arbitrary);
}

export const one = (...names: string[]): fc.Arbitrary<string> => fc.constantFrom(...names);

export const integerArbitrary = fc.oneof(
  { arbitrary: fc.integer({ min: -12, max: 12 }).map(String), weight: 8 },
  { arbitrary: fc.constantFrom('9223372036854775807', '-9223372036854775808', 'x', '', '1.5'), weight: 1 },
);

export const valueArbitrary = fc.oneof(
  { arbitrary: fc.integer({ min: -5, max: 30 }).map(String), weight: 3 },
  { arbitrary: fc.constantFrom('', 'text', 'b', 'A', '3.5', '\x80\xff\r\n', 'x'.repeat(65)), weight: 2 },
);
