/** The archive of `kubectl paxoskv` runs outside of the checkout, without a Node.js on the PATH. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { load } from 'js-yaml';
import { scratchFolder } from '../testing/plugin.ts';

test('the manifest for krew names an archive that needs nothing but kubectl', (t) => {
  const cwd = scratchFolder(t);
  const run = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { cwd, encoding: 'utf8' }).trim();
  const platform = `${process.platform}_${process.arch.replace('x64', 'amd64')}`;
  run(
    process.execPath,
    path.join(import.meta.dirname, '../../scripts/krew/main.ts'),
    '--dir=.',
    `--platform=${platform}`,
  );
  const { spec } = load(readFileSync(path.join(cwd, 'paxoskv.yaml'), 'utf8')) as {
    spec: { platforms: [Record<'uri' | 'sha256' | 'bin', string>] };
  };
  const [{ uri, sha256, bin }] = spec.platforms;
  const archive = path.basename(uri);
  assert.equal(run('sha256sum', archive), `${sha256}  ${archive}`);

  run('tar', '-xzf', archive);
  const PATH = path.join(cwd, 'bin');
  mkdirSync(PATH);
  symlinkSync(path.join(cwd, bin), path.join(PATH, 'kubectl-paxoskv'));
  for (const tool of ['dirname', 'readlink'])
    symlinkSync(run('sh', '-c', `command -v ${tool}`), path.join(PATH, tool));
  const errorOf = (...args: string[]): string =>
    spawnSync('kubectl-paxoskv', args, { cwd, env: { PATH }, encoding: 'utf8' }).stderr;
  assert.match(errorOf('status', 'demo'), /put kubectl on the PATH/);
  assert.match(errorOf('restore', 'copy', '--file=LICENSE'), /LICENSE is damaged or is not a backup/);
});
