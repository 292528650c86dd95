import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SystemName } from '../system.ts';
import { describeScenarios } from './scenario-report.ts';
import type { LoadFigures } from './scenarios.ts';

type Row = readonly [load: string, system: SystemName, ...rounds: Partial<LoadFigures>[]];

function reportOf(...rows: readonly Row[]): string {
  const figures = new Map<string, Map<SystemName, LoadFigures[]>>();
  const quiet = { goodput: 1_000, errors: {}, elections: 0, peakResidentBytes: 2e8 };
  for (const [load, system, ...rounds] of rows) {
    const complete = rounds.map((round) => ({ ...quiet, ...round }));
    figures.set(load, new Map(figures.get(load)).set(system, complete));
  }
  return describeScenarios(figures);
}

function overloadReport(goodput: number): string {
  return reportOf(
    ['capacity', 'paxoskv', { goodput: 800 }],
    ['offered_2x', 'paxoskv', { goodput: 1_000 }],
    ['offered_10x', 'paxoskv', { goodput }],
  );
}

function fairnessReport(ours: number, theirs: number): string {
  return reportOf(
    ['put_c50_1MiB', 'paxoskv', { lightP99Ms: ours }],
    ['put_c50_1MiB', 'redis', { lightP99Ms: theirs }],
  );
}

test('describeScenarios() compares the goodput at ten times the capacity with the highest one', () => {
  assert.match(overloadReport(900), /^met +offered_10x: 90 % of the peak goodput/m);
  assert.match(overloadReport(890), /^MISSED +offered_10x: 89 % of the peak goodput/m);
});

test('describeScenarios() does not hide the errors or the election of a single round', () => {
  const failed = reportOf(['offered_10x', 'paxoskv', {}, { errors: { UNKNOWNOUTCOME: 3 } }, {}]);
  assert.match(failed, /^offered_10x +paxoskv +- +1,000 +3 UNKNOWNOUTCOME +0 +200 /m);
  assert.match(failed, /^MISSED +offered_10x: no errors/m);
  assert.match(reportOf(['offered_10x', 'paxoskv', {}, { elections: 1 }, {}]), /^MISSED .*no elections/m);
  assert.match(reportOf(['offered_10x', 'paxoskv', {}, {}]), /^met .*no elections/m);
});

test("describeScenarios() allows a light client three times redis-server's p99, or 100 ms", () => {
  assert.match(fairnessReport(99, 1), /^met .*p99 is 99 ms; the target is 100 ms/m);
  assert.match(fairnessReport(590, 200), /^met .*p99 is 590 ms; the target is 600 ms/m);
  assert.match(fairnessReport(610, 200), /^MISSED .*p99/m);
});
