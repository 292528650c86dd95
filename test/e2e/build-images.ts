/**
 * Builds the images of the stories with a program that manages a cluster, as `CONTRIBUTING.md` describes.
 *
 *     node test/e2e/build-images.ts PROGRAM [--all-releases]
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { CommandLine, optionsOrExit } from '../../node/lib/cli/command-line.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { writeSources } from '../testing/commit-sources.ts';
import { RELEASES } from '../testing/releases.ts';
import { imagesOfRelease, NODE_IMAGE, OPERATOR_IMAGE, OTHER_NODE_IMAGE, RELEASE_IMAGES } from './images.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const SPECS = [{ name: 'all-releases', help: 'also build the images of the earlier releases' }];

const { program, releases } = optionsOrExit(() => {
  const line = new CommandLine(SPECS, process.argv.slice(2), 1);
  const [given] = line.operands;
  if (given === undefined) throw new InvalidInput('PROGRAM', given, 'must be given as the first argument');
  return { program: given, releases: line.has('all-releases') ? RELEASES : [] };
});

function build(tag: string, kind: 'node' | 'operator', sources: string): void {
  execFileSync(program, ['build', tag, path.join(sources, `Dockerfile.${kind}`), sources], {
    stdio: 'inherit',
  });
}

const [defaultNodeImage, defaultOperatorImage] = RELEASE_IMAGES;
for (const tag of [NODE_IMAGE, OTHER_NODE_IMAGE, defaultNodeImage]) build(tag, 'node', ROOT);
for (const tag of [OPERATOR_IMAGE, defaultOperatorImage]) build(tag, 'operator', ROOT);

for (const { name, commit } of releases) {
  const sources = mkdtempSync(path.join(tmpdir(), 'paxoskv-image-'));
  try {
    writeSources(commit, sources);
    for (const kind of ['node', 'operator'] as const) build(imagesOfRelease(name)[kind], kind, sources);
  } finally {
    rmSync(sources, { recursive: true });
  }
}
