import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { STALL_MS_MAX } from '../../flow/limits.ts';
import type { Failure, ReplySink } from '../replica-api.ts';
import { VersionGate } from './version-gate.ts';

class World {
  version = 1;
  oldestMember = 4;
  nowMs = 0;
  readonly logged: string[] = [];
  readonly refusals: string[] = [];
  readonly gate = new VersionGate({
    version: () => this.version,
    hasMemberBelow: (version) => this.oldestMember < version,
    nowMs: () => this.nowMs,
    write: (_code, [key = '']) => this.logged.push(key),
  });

  /** From a new client. */
  send(...requests: readonly string[]): void {
    const sink: ReplySink = { settle: (_token, outcome) => this.refusals.push((outcome as Failure).reason) };
    for (const [name = '', ...args] of requests.map((request) => request.split(' ')))
      this.gate.write(commandByName(name)?.code ?? 0, args, sink, 0);
  }
}

test('a new command waits for the version with what its client sent later, and other clients go on', () => {
  const world = new World();
  world.send('RPUSH a 1', 'SET b 1');
  world.send('SET c 1');
  world.gate.review();
  assert.deepEqual(world.logged, ['c']);
  world.version = 3;
  world.gate.review();
  assert.deepEqual([world.logged, world.refusals], [['c', 'a', 'b'], []]);
});

test('a new command is refused at once beside an older release, and otherwise when its time is over', () => {
  const world = new World();
  world.send('RPUSH a 1');
  world.nowMs = STALL_MS_MAX;
  world.gate.review();
  world.oldestMember = 2;
  world.send('RPUSH a 1');
  assert.match(
    world.refusals.join('\n'),
    /^this replica cannot confirm yet.*\na member runs an older release/,
  );
  assert.deepEqual(world.logged, []);
});

test('a command that the oldest member supports waits for its version, while a newer one is refused', () => {
  const world = new World();
  world.oldestMember = 3;
  world.send('RPUSH a 1');
  world.send('DELIFEQ b 1');
  world.version = 3;
  world.gate.review();
  assert.deepEqual(world.logged, ['a']);
  assert.match(world.refusals.join('\n'), /^a member runs an older release[^\n]*$/);
});
