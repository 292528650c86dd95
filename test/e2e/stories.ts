/** All stories in the order in which they run. Each has a test file of this name. */
import type { ImageSet } from '../../scripts/stages/stage.ts';

export interface Story {
  readonly name: string;
  /** `smoke` marks the quick stories. `measure` marks the long ones, which run only on request. */
  readonly labels: readonly ('smoke' | 'measure')[];
  /** The images that the story needs in addition to those of the current code. */
  readonly images?: readonly ImageSet[];
  readonly timeoutMs?: number;
}

export const STORIES: readonly Story[] = [
  // These two come first, since they must wait until the clusters of other stories are gone.
  { name: 'readme', labels: ['smoke'] },
  { name: 'quickstart', labels: [] },
  { name: 'install', labels: ['smoke'] },
  { name: 'leader-killed', labels: ['smoke'] },
  { name: 'volume-lost', labels: ['smoke'] },
  { name: 'rolling-update', labels: ['smoke'], images: ['update'] },
  { name: 'scaled', labels: [] },
  { name: 'grown', labels: [], images: ['jobs'] },
  { name: 'old-volume', labels: [] },
  { name: 'bad-image', labels: [] },
  { name: 'storage-class', labels: [] },
  { name: 'out-of-memory', labels: [] },
  { name: 'writes-refused', labels: [] },
  { name: 'all-pods-lost', labels: ['smoke'] },
  { name: 'pods-deleted', labels: [], images: ['update'] },
  { name: 'operator-gone', labels: [], images: ['update'] },
  { name: 'quorum-lost', labels: [] },
  { name: 'alerts', labels: [] },
  { name: 'console', labels: [] },
  { name: 'restored', labels: [] },
  { name: 'backups', labels: [] },
  { name: 'backup-mistakes', labels: [] },
  { name: 'keys-restored', labels: [] },
  { name: 'deleted', labels: [] },
  { name: 'drained', labels: [] },
  { name: 'node-failures', labels: [] },
  { name: 'bound', labels: [] },
  { name: 'restored-namespace', labels: [] },
  { name: 'gateways', labels: [] },
  { name: 'gateway-nodes', labels: [] },
  { name: 'gateways-encrypted', labels: [] },
  { name: 'standby', labels: [] },
  { name: 'sharded', labels: [] },
  { name: 'shards-grown', labels: [], images: ['last release'] },
  { name: 'shards-power-loss', labels: [] },
  { name: 'shards-restored', labels: [] },
  { name: 'shard-put-back', labels: [] },
  { name: 'spread', labels: [] },
  { name: 'node-replaced', labels: [] },
  { name: 'customized', labels: [] },
  { name: 'encrypted', labels: [] },
  { name: 'tls-turned-on', labels: [] },
  { name: 'tls-turned-off', labels: [] },
  { name: 'network-policies', labels: [] },
  { name: 'users', labels: [] },
  { name: 'teams', labels: [] },
  { name: 'moved-from-redis', labels: [], images: ['redis'] },
  { name: 'plugin', labels: [] },
  { name: 'operator-takeover', labels: [] },
  { name: 'operator-on-one-node', labels: [] },
  { name: 'operator-uninstalled', labels: [] },
  { name: 'operator-upgraded', labels: [], images: ['last release'] },
  { name: 'defaults', labels: [], images: ['last release'] },
  { name: 'rolled-back', labels: [], images: ['last release'] },
  { name: 'cold-upgrade', labels: [], images: ['earlier releases'] },
  { name: 'openshift', labels: [] },
  { name: 'installed-cluster-wide', labels: [] },
  { name: 'at-rest', labels: [] },
  { name: 'hundred-clusters', labels: [] },
  { name: 'leader-kills', labels: ['measure'] },
  { name: 'soak', labels: ['measure'] },
  { name: 'endurance', labels: ['measure'], images: ['update', 'jobs'], timeoutMs: 90 * 60_000 },
];
