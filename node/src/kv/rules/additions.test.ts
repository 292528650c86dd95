import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VERSION, VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import { command } from '../declaration/declaration.ts';
import type { Addition } from '../keyspace/data-rules.ts';
import { rulesOf } from './selection.ts';

const NEW_COMMAND = command({
  syntax: 'BRANDNEW',
  summary: 'Do nothing',
  group: 'server',
  code: 1023,
  flags: ['readonly'],
  shard: 'any',
  run: () => 0,
});

test('a new declaration is refused at the version of the previous release, and known at the newest', () => {
  const additions: readonly Addition[] = [
    NEW_COMMAND,
    { kind: 'setting', name: 'brand-new' },
    { kind: 'standIn', name: 'CLIENT|ID' },
    { kind: 'aclRule', name: 'brandnew' },
  ];
  for (const addition of additions) {
    assert.equal(rulesOf(VERSION_SERVED_MIN).supports(addition), false);
    assert.equal(rulesOf(VERSION).supports(addition), true);
  }
});

test('a released addition is known from its version on', () => {
  const cases: readonly (readonly [Addition, number])[] = [
    [{ code: 17 }, 3],
    [{ code: 700 }, 6],
    [{ code: 724 }, 6],
    [{ kind: 'setting', name: 'maxmemory' }, 4],
    [{ kind: 'setting', name: 'dbN-unconfirmed-pops' }, 7],
    [{ kind: 'standIn', name: 'MEMORY|USAGE' }, 4],
    [{ kind: 'aclRule', name: 'ft.config' }, 7],
  ];
  for (const [addition, version] of cases) {
    const answers = [version - 1, version].map((each) => rulesOf(each).supports(addition));
    assert.deepEqual(answers, [false, true], JSON.stringify(addition));
  }
});
