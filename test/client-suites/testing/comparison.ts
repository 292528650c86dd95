/** Compares the outcomes of one suite on redis-server and on PaxosKV. */
import type { Outcome } from './suite.ts';

export interface Comparison {
  /** The tests that fail on PaxosKV, and pass or are skipped on redis-server. */
  readonly failures: readonly Outcome[];
  /** Those among them that have no reason in the list of known failures. */
  readonly unexplained: readonly Outcome[];
  /** The tests that pass on redis-server, and that skip themselves on PaxosKV. */
  readonly skipped: readonly Outcome[];
  /** The known failures that pass. */
  readonly repaired: readonly Outcome[];
}

export function compare(
  onRedis: readonly Outcome[],
  onPaxosKV: readonly Outcome[],
  knownFailures: Readonly<Record<string, string>>,
): Comparison {
  const expected = new Map(onRedis.map(({ name, result }) => [name, result]));
  const isKnown = ({ name }: Outcome): boolean => Object.hasOwn(knownFailures, name);
  const failures = onPaxosKV.filter(
    ({ name, result }) => result === 'failed' && expected.get(name) !== 'failed',
  );
  return {
    failures,
    unexplained: failures.filter((each) => !isKnown(each)),
    skipped: onPaxosKV.filter(({ name, result }) => result === 'skipped' && expected.get(name) === 'passed'),
    repaired: onPaxosKV.filter((each) => each.result === 'passed' && isKnown(each)),
  };
}
