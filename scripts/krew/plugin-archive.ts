/** An archive of `kubectl paxoskv` for one platform, and the manifest by which krew finds it. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { dump } from 'js-yaml';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { importedFiles } from '../imported-files.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const LAUNCHER = 'operator/plugin/kubectl-paxoskv';

export interface Archive {
  /** The platform in krew's notation, such as `linux_amd64`. */
  readonly platform: string;
  readonly name: string;
  readonly sha256: string;
}

/** `runtime` is a directory with `bin/node` for that platform, and its `LICENSE`. */
export function writeArchive(folder: string, platform: string, runtime: string): Archive {
  const name = `kubectl-paxoskv_${PAXOSKV_VERSION}_${platform}.tar.gz`;
  const archive = path.resolve(folder, name);
  const content = mkdtempSync(path.join(tmpdir(), 'paxoskv-plugin-'));
  try {
    for (const file of ['LICENSE', LAUNCHER, ...importedFiles('operator/plugin/main.ts')])
      cpSync(path.join(ROOT, file), path.join(content, file));
    for (const file of ['LICENSE', 'bin/node'])
      cpSync(path.join(runtime, file), path.join(content, 'runtime', file));
    chmodSync(path.join(content, 'runtime/bin/node'), 0o755);
    writeFileSync(path.join(content, 'package.json'), '{ "type": "module" }\n');
    // These options make the archive reproducible.
    const alike = [
      '--sort=name',
      '--mtime=2000-01-01 UTC',
      '--owner=0',
      '--group=0',
      '--numeric-owner',
      '--mode=go=rX',
    ];
    execFileSync('tar', ['-czf', archive, ...alike, ...readdirSync(content).toSorted()], { cwd: content });
  } finally {
    rmSync(content, { recursive: true });
  }
  return { platform, name, sha256: createHash('sha256').update(readFileSync(archive)).digest('hex') };
}

/** `url` is where the archives will be published. */
export function manifestOf(archives: readonly Archive[], url: string): string {
  const platforms = archives.map(({ platform, name, sha256 }) => {
    const [os, arch] = platform.split('_');
    return {
      selector: { matchLabels: { os, arch } },
      uri: `${url.replace(/\/$/, '')}/${name}`,
      sha256,
      bin: LAUNCHER,
    };
  });
  const spec = {
    version: `v${PAXOSKV_VERSION}`,
    shortDescription: 'Manage PaxosKV clusters',
    description:
      'Shows the status and the logs of a PaxosCluster, opens a Redis prompt, moves\nthe leader, takes and restores backups, hibernates a cluster, and collects a\nbug report without secrets.\n',
    platforms,
  };
  return dump(
    {
      apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
      kind: 'Plugin',
      metadata: { name: 'paxoskv' },
      spec,
    },
    { lineWidth: -1 },
  );
}
