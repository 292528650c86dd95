import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { cgroupLimitBytes } from './memory-limit.ts';

const UNLIMITED = 2 ** 64;

/** Returns the root of a file system. The names in `files` are relative to the mount point of cgroups. */
function system(t: TestContext, ownGroups: string, files: Readonly<Record<string, string | number>>): string {
  const root = mkdtempSync(path.join(tmpdir(), 'paxoskv-cgroups-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries({ ...files, '../../../proc/self/cgroup': ownGroups })) {
    const file = path.join(root, 'sys/fs/cgroup', name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, `${text}\n`);
  }
  return root;
}

test('under cgroup v2, the lowest limit of a group and its ancestors applies', (t) => {
  const files = {
    'a/memory.max': 3000,
    'a/b/memory.max': 5000,
    'a/b/c/memory.max': 'max',
    'd/memory.max': 1,
  };
  assert.equal(cgroupLimitBytes(UNLIMITED, system(t, '0::/a/b/c', files)), 3000);
  assert.equal(
    cgroupLimitBytes(UNLIMITED, system(t, '0::/a/b/c', { ...files, 'a/b/memory.high': 2000 })),
    2000,
  );
  assert.equal(cgroupLimitBytes(1000, system(t, '0::/a/b/c', { ...files, 'a/b/c/memory.max': 1000 })), 1000);
});

test('a group without the memory controller has the limit of its parent', (t) => {
  assert.equal(
    cgroupLimitBytes(0, system(t, '0::/a/b', { 'a/memory.max': 3000, 'a/b/cgroup.procs': 1 })),
    3000,
  );
});

test('a container finds its limit at the root, whatever its group is called', (t) => {
  for (const group of ['0::/', '0::/init', '0::/kubepods/pod/container'])
    assert.equal(cgroupLimitBytes(0, system(t, group, { 'memory.max': 3000, 'init/cgroup.procs': 1 })), 3000);
});

test('under cgroup v1, the inherited limit applies, and a reservation does not', (t) => {
  const root = system(t, '4:memory:/docker/container\n0::/', {
    'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 3000\nhierarchical_memsw_limit 9000',
    'memory/memory.limit_in_bytes': 5000,
    'memory/memory.soft_limit_in_bytes': 1000,
  });
  assert.equal(cgroupLimitBytes(1000, root), 3000);
});

test('a limit that cannot be read is unknown', (t) => {
  assert.equal(cgroupLimitBytes(0, system(t, '0::/a', {})), undefined);
  assert.equal(cgroupLimitBytes(0, system(t, '0::/../other', { 'memory.max': 3000 })), undefined);
  assert.equal(cgroupLimitBytes(0, '/nonexistent'), undefined);
});
