/** Findings about an upgrade that is in progress or unfinished. */
import {
  finishAdvice,
  unfinishedText,
  unfinishedUpgrade,
  waitingFixesText,
} from '../../../../lib/upgrade/unfinished.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ConsoleStatus } from './console-status.ts';
import type { Finding } from './finding.ts';

export function upgradeFindings({ replicas }: ClusterView): Finding[] {
  const statuses = replicas.flatMap(({ status }) => status ?? []);
  return [...differentReleases(statuses), ...unfinished(statuses)];
}

function differentReleases(statuses: readonly ConsoleStatus[]): Finding[] {
  const releases = new Set(statuses.map(({ release }) => release));
  if (releases.size < 2) return [];
  return [
    {
      code: 'releases-differ',
      level: 'notice',
      sentence: `The replicas run different releases: ${[...releases].toSorted().join(', ')}.`,
      advice:
        'This is normal during an upgrade, which can be finished when all replicas run the new release.',
      document: 'operate/operations.md#reading-status',
    },
  ];
}

function unfinished(statuses: readonly ConsoleStatus[]): Finding[] {
  const upgrade = unfinishedUpgrade(statuses);
  if (upgrade === undefined) return [];
  return [
    {
      code: 'upgrade-unfinished',
      level: 'notice',
      sentence: unfinishedText(upgrade),
      advice: `${finishAdvice(statuses, Date.now())} ${waitingFixesText(upgrade)}`,
      document: 'operate/upgrades.md#finishing',
    },
  ];
}
