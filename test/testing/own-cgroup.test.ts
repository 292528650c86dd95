import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { CgroupUnavailable, nearestDelegating } from './own-cgroup.ts';

function enable(group: string, controllers: string): void {
  writeFileSync(path.join(group, 'cgroup.subtree_control'), `${controllers}\n`);
}

test('a cgroup of version 2 belongs below the nearest group that enables its controller', (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'paxoskv-cgroups-'));
  t.after(() => rmSync(root, { recursive: true }));
  const slice = path.join(root, 'system.slice');
  const own = path.join(slice, 'runner.service');
  mkdirSync(own, { recursive: true });
  enable(own, '');
  assert.throws(() => nearestDelegating('memory', own, root), CgroupUnavailable);

  enable(root, 'cpuset cpu memory pids');
  enable(slice, 'cpuset memory');
  assert.equal(nearestDelegating('memory', own, root), slice);
  assert.equal(nearestDelegating('cpu', own, root), root);
  assert.equal(nearestDelegating('memory', `${root}/`, root), root);
});
