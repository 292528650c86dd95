/** Random documents and paths. They draw on a few names and values, so that paths often match. */
import * as fc from '../../../../lib/testing/fast-check.ts';
import { THOROUGH } from '../../../../lib/testing/thorough.ts';

export const RUNS = { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? (THOROUGH ? 10_000 : 150)) };

export function utf8(text: string): string {
  return Buffer.from(text).toString('latin1');
}

const name = fc.constantFrom('a', 'b', 'c');
const scalar = fc.constantFrom<unknown>(0, 1, 2, -1.5, true, false, null, '', 'a', 'b', '\\', '"],{\n');

function valueUpTo(depth: number): fc.Arbitrary<unknown> {
  return depth === 0 ? scalar : fc.oneof(scalar, { weight: 2, arbitrary: containerOf(valueUpTo(depth - 1)) });
}

function containerOf(child: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> {
  return fc.oneof(
    fc.array(child, { maxLength: 4 }),
    fc.dictionary(name, child, { maxKeys: 3, noNullPrototype: true }),
  );
}

export const value = valueUpTo(2);
export const document = containerOf(value);

/** A part of a path, with its meaning for the values of JavaScript. */
export interface ModelPath {
  readonly text: string;
  readonly select: (parent: unknown) => unknown[];
}

export function isRecord(given: unknown): given is Record<string, unknown> {
  return typeof given === 'object' && given !== null && !Array.isArray(given);
}

const isContainer = (given: unknown): given is object => typeof given === 'object' && given !== null;
const childrenOf = (parent: unknown): unknown[] => (isContainer(parent) ? Object.values(parent) : []);
const elementsOf = (parent: unknown): unknown[] => (Array.isArray(parent) ? parent : []);
const memberOf = (parent: unknown, key: string): unknown[] =>
  isRecord(parent) && key in parent ? [parent[key]] : [];

function holds(left: unknown, operator: string, right: unknown): boolean {
  if (operator === '!=') return left !== right;
  if (left === right) return operator.endsWith('=');
  if (operator === '==' || typeof left !== typeof right || right === null) return false;
  return (left as number) < (right as number) === operator.startsWith('<');
}

const comparison = fc
  .tuple(
    fc.option(name, { freq: 2 }),
    fc.constantFrom('==', '!=', '<', '<=', '>', '>='),
    fc.constantFrom<unknown>(1, -1.5, 'a', true, null),
  )
  .map(([key, operator, literal]) => ({
    text: `@${key === null ? '' : `.${key}`} ${operator} ${JSON.stringify(literal)}`,
    accepts: (each: unknown) => holds(key === null ? each : memberOf(each, key)[0], operator, literal),
  }));

const ONE_OR_TWO = { minLength: 1, maxLength: 2 };
const bound = fc.option(fc.integer({ min: -5, max: 5 }), { nil: undefined, freq: 2 });

const selector: fc.Arbitrary<ModelPath> = fc.oneof(
  name.map((key): ModelPath => ({ text: `.${key}`, select: (parent) => memberOf(parent, key) })),
  {
    weight: 2,
    arbitrary: fc.constantFrom('.*', '[*]').map((text): ModelPath => ({ text, select: childrenOf })),
  },
  fc.uniqueArray(name, ONE_OR_TWO).map((keys): ModelPath => ({
    text: `['${keys.join("', '")}']`,
    select: (parent) => keys.flatMap((key) => memberOf(parent, key)),
  })),
  fc.constantFrom<number[]>([0], [1], [-1], [2, 0]).map((indexes): ModelPath => ({
    text: JSON.stringify(indexes),
    select: (parent) =>
      indexes.map((index) => elementsOf(parent).at(index)).filter((each) => each !== undefined),
  })),
  fc.tuple(bound, bound, fc.constantFrom(1, 2)).map(([start, end, step]): ModelPath => ({
    text: `[${start ?? ''}:${end ?? ''}:${step}]`,
    select: (parent) =>
      elementsOf(parent)
        .slice(start, end)
        .filter((_, index) => index % step === 0),
  })),
  fc.array(fc.array(comparison, ONE_OR_TWO), ONE_OR_TWO).map((choices): ModelPath => ({
    text: `[?(${choices.map((all) => all.map(({ text }) => text).join(' && ')).join(' || ')})]`,
    select: (parent) =>
      (isContainer(parent) ? childrenOf(parent) : [parent]).filter((each) =>
        choices.some((all) => all.every(({ accepts }) => accepts(each))),
      ),
  })),
);

function containersFrom(parent: unknown): unknown[] {
  return [parent, ...childrenOf(parent).filter(isContainer).flatMap(containersFrom)];
}

const descent = selector.map(({ text, select }): ModelPath => ({
  text: text.replace(/^\.?/, '..'),
  select: (parent) => containersFrom(parent).flatMap(select),
}));

export const path: fc.Arbitrary<ModelPath> = fc
  .array(fc.oneof({ weight: 3, arbitrary: selector }, descent), { maxLength: 3 })
  .map((segments) => ({
    text: `$${segments.map(({ text }) => text).join('')}`,
    select: (root) => segments.reduce((found, { select }) => found.flatMap(select), [root]),
  }));

/** Inserts, replaces or removes up to two characters of a text. */
export function mutated(text: fc.Arbitrary<string>, alphabet: string): fc.Arbitrary<string> {
  const change = fc.tuple(fc.nat(), fc.nat(1), fc.constantFrom('', ...alphabet.split('')));
  return fc.tuple(text, fc.array(change, { maxLength: 2 })).map(([original, changes]) =>
    changes.reduce((result, [place, removed, added]) => {
      const at = place % (result.length + 1);
      return result.slice(0, at) + added + result.slice(at + removed);
    }, original),
  );
}
