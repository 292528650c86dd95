import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { STALL_MS_MAX } from '../../flow/limits.ts';
import type { Failure, ReplySink } from '../replica-api.ts';
import { VersionGate } from './version-gate.ts';

/** This value of the setting needs version 8. */
const NEW = 'SETTINGS set cross-slot-commands auto';

class World {
  version = 7;
  isVersionKnown = false;
  nowMs = 0;
  readonly logged: string[] = [];
  readonly refusals: string[] = [];
  readonly gate = new VersionGate({
    version: () => this.version,
    isVersionKnown: () => this.isVersionKnown,
    nowMs: () => this.nowMs,
    write: (_code, args) => this.logged.push(args.at(-1) ?? ''),
  });

  /** From a new client. */
  send(...requests: readonly string[]): void {
    const sink: ReplySink = { settle: (_token, outcome) => this.refusals.push((outcome as Failure).reason) };
    for (const [name = '', ...args] of requests.map((request) => request.split(' ')))
      this.gate.write(commandByName(name)?.code ?? INTERNAL.settings, args, sink, 0);
  }
}

test('a new command waits for the version with what its client sent later, and other clients go on', () => {
  const world = new World();
  world.send(NEW, 'SET k b');
  world.send('SET k c');
  world.gate.review();
  assert.deepEqual(world.logged, ['c']);
  world.version = 8;
  world.gate.review();
  assert.deepEqual([world.logged, world.refusals], [['c', 'auto', 'b'], []]);
});

test('a new command is refused at once during an upgrade, and otherwise when its time is over', () => {
  const world = new World();
  world.send(NEW);
  world.nowMs = STALL_MS_MAX;
  world.gate.review();
  world.isVersionKnown = true;
  world.send(NEW);
  assert.match(
    world.refusals.join('\n'),
    /^this replica cannot confirm yet.*\na member runs an older release/,
  );
  assert.deepEqual(world.logged, []);
});
