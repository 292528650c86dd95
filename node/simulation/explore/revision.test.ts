import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { currentRevision, watchSources } from './revision.ts';

test('every change of a tracked or a new file is another revision, but an ignored file is none', (t) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-revision-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const git = (...args: string[]) => execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe' });
  const after = (file: string, text: string) => {
    writeFileSync(path.join(cwd, file), text);
    return currentRevision(cwd);
  };
  git('init');
  writeFileSync(path.join(cwd, '.gitignore'), 'ignored\n');
  git('add', '.');
  git('-c', 'user.name=Test', '-c', 'user.email=test@example.com', 'commit', '--no-gpg-sign', '-m', 'First');
  const commit = git('rev-parse', '--short=12', 'HEAD').trim();
  const hasChanged = watchSources(cwd);
  assert.equal(after('ignored', 'text'), commit);
  assert.equal(hasChanged(), false);
  after('.gitignore', 'an edit that is undone');
  assert.equal(after('.gitignore', 'ignored\n'), commit);
  assert.equal(hasChanged(), true);
  symlinkSync(tmpdir(), path.join(cwd, 'link to a folder'));
  const changed = [after('new', 'one'), after('new', 'two'), after('.gitignore', 'ignored\nmore\n')];
  assert.equal(new Set([commit, ...changed]).size, 4);
});
