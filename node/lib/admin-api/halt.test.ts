import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haltAdvice, type Progress } from './halt.ts';

function haltedAt(name: string, slot: number, chosen = slot, error = 'TypeError'): Progress {
  return { name, applied: slot - 1, chosen, halt: { slot, position: 1, command: 'SET', error } };
}

test('the remedy asks for all directories, or for that of the replica that got furthest', () => {
  const replicas = [haltedAt('early', 5), haltedAt('late', 26), { name: 'running', applied: 25 }];
  assert.match(haltAdvice(replicas, 0) ?? '', /a --dir for each replica.*must be that of late,/);
  assert.match(
    haltAdvice(replicas, 1) ?? '',
    /that of late, which got furthest among the reachable replicas/,
  );
  assert.match(haltAdvice([haltedAt('a', 26), haltedAt('b', 26, 28)], 0) ?? '', /must be that of b,/);
});

test('without a quorum, the backup comes from the replica that has applied the most', () => {
  const halted = ['a', 'b', 'c'].map((name) => haltedAt(name, 5));
  const running = [
    { name: 'behind', applied: 6 },
    { name: 'ahead', applied: 9 },
  ];
  assert.match(haltAdvice([...halted, ...running], 0) ?? '', /restore a backup of ahead /);
});

test('if the process died, more memory comes before a recovery', () => {
  assert.match(haltAdvice([haltedAt('a', 5, 5, 'ProcessDied')], 0) ?? '', /memory.*paxosctl recover/);
  assert.doesNotMatch(haltAdvice([haltedAt('a', 5)], 0) ?? '', /memory/);
});
