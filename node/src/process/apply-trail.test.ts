import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { ApplyTrail, TrailFile } from './apply-trail.ts';

test('a command that has ended release 0.5.0 twice is tried once before the replica halts', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-trail-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'applying');
  writeFileSync(file, '{"slot":7,"position":1,"command":"EXEC","deaths":2}\n');
  const startAndApply = (): boolean => {
    const trail = new ApplyTrail(new TrailFile(file, assert.ifError));
    t.after(() => trail.remove());
    trail.begin(7);
    return trail.admits({ slot: 7, position: 1, command: undefined, isExpiry: false });
  };
  assert.equal(startAndApply(), true);
  assert.throws(startAndApply, /the process died here 2 times in a row/);
});
