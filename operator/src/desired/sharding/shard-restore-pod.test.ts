import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { inputExample, specOf } from '../testing/input-example.ts';
import { type ShardRestore, shardRestorePod } from './shard-restore-pod.ts';

const RESTORE: ShardRestore = {
  task: 'token/Restoring',
  isDryRun: false,
  archive: { volume: { claimName: 'archive' } },
  options: {},
  clusterId: 'present',
  lineage: 'first',
};

function podOf(changes: Partial<ShardRestore>): ReturnType<typeof specOf> {
  return specOf(shardRestorePod(inputExample({}), { ...RESTORE, ...changes }, 1));
}

test("a restore never touches the replica's directory, and a failed one leaves nothing behind", () => {
  using volume = mkdtempDisposableSync(path.join(tmpdir(), 'paxoskv-restore-'));
  const cwd = volume.path;
  mkdirSync(path.join(cwd, 'replica/old'), { recursive: true });
  const script = String(podOf({}).containers[0].command[2]).replaceAll('/dev/termination-log', 'log');
  const after = (exit: string): unknown[] => {
    const paxosctl = `paxosctl() { mkdir -p restored.unfinished/new; ${exit}; }`;
    const { status } = spawnSync('sh', ['-c', `${paxosctl}; ${script}`], { cwd });
    return [status, ...globSync('*/*', { cwd }).toSorted()];
  };
  assert.deepEqual(after('false'), [1, 'replica/old']);
  assert.deepEqual(after('true'), [0, 'replica/old', 'restored/new']);
});

test('the verification needs no volume of a replica, and only the latest state is tied to the present cluster', () => {
  assert.doesNotMatch(JSON.stringify(podOf({ isDryRun: true }).volumes), /data-demo-0/);
  assert.match(String(podOf({}).containers[0].args), /--cluster=present,--lineage=first,--shard=0/);
  assert.doesNotMatch(String(podOf({ options: { backup: 'b' } }).containers[0].args), /--cluster/);
});
