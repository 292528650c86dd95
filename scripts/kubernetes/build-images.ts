/** Builds the images of the end-to-end stories. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import {
  imagesOfRelease,
  JOBS_IMAGE,
  NODE_IMAGE,
  OPERATOR_IMAGE,
  OTHER_NODE_IMAGE,
  REDIS_IMAGE,
  RELEASE_IMAGES,
} from './images.ts';
import { writeSources } from '../../test/testing/commit-sources.ts';
import { type Release, RELEASES, sourcesMissing } from '../../test/testing/releases.ts';
import { StageFailure } from '../stages/shell.ts';
import type { ImageSet } from '../stages/stage.ts';
import type { Provider } from './provider.ts';

const ROOT = path.join(import.meta.dirname, '../..');

export const IMAGE_BUILDERS: Readonly<Record<ImageSet, (provider: Provider) => Promise<void>>> = {
  current: (provider) => buildBoth(provider, NODE_IMAGE, OPERATOR_IMAGE),
  defaults: (provider) => buildBoth(provider, ...RELEASE_IMAGES),
  update: (provider) => provider.build(OTHER_NODE_IMAGE, 'node', ROOT),
  'last release': (provider) => buildReleases(provider, RELEASES.slice(-1)),
  // The story about a cold upgrade starts from the release before the last one.
  'earlier releases': (provider) => buildReleases(provider, RELEASES.slice(-2)),
  jobs: (provider) => provider.build(JOBS_IMAGE, 'jobs', path.join(ROOT, 'test/programs')),
  redis: (provider) => provider.build(REDIS_IMAGE, 'redis', path.join(ROOT, 'test/programs')),
};

async function buildBoth(provider: Provider, node: string, operator: string, sources = ROOT): Promise<void> {
  await provider.build(node, 'node', sources);
  await provider.build(operator, 'operator', sources);
}

async function buildReleases(provider: Provider, releases: readonly Release[]): Promise<void> {
  const missing = sourcesMissing(...releases);
  if (missing !== false)
    throw new StageFailure(`Cannot build the images for upgrades: ${missing}. Run "git fetch --unshallow".`);
  for (const { name, commit } of releases) {
    const sources = mkdtempSync(path.join(tmpdir(), 'paxoskv-image-'));
    try {
      writeSources(commit, sources);
      const { node, operator } = imagesOfRelease(name);
      await buildBoth(provider, node, operator, sources);
    } finally {
      rmSync(sources, { recursive: true });
    }
  }
}
