/** The size and load of each shard. They are updated rarely, because each new status starts a reconcile. */
import { changesPerSecond } from '../../../../node/lib/shard-status/hot-shard.ts';
import type { ShardStatus } from '../../resource/status/shards.ts';
import type { ObservedShard, RecordedShards } from '../observed.ts';

const COUNT_INTERVAL_MS = 60_000;
const SIZES = ['keys', 'dataBytes'] as const;
const FIELDS = [...SIZES, 'revision', 'changesPerSecond'] as const;

type Figures = Pick<ShardStatus, (typeof FIELDS)[number]>;

export function countShards(
  owners: readonly ObservedShard[],
  before: RecordedShards | undefined,
  nowMs: number,
): { readonly figures: readonly Figures[]; readonly countedMs: number } {
  if (before?.count !== owners.length)
    return { figures: owners.map(({ figures = {} }) => figures), countedMs: nowMs };
  const { members, countedMs } = before;
  const last = owners.map((owner, index) => only(members[index], maySkipRevisions(owner) ? SIZES : FIELDS));
  if (nowMs - countedMs < COUNT_INTERVAL_MS) return { figures: last, countedMs };
  const figures = owners.map(({ figures: now }, index): Figures => {
    const revision = last[index]?.revision;
    if (now === undefined || revision === undefined) return now ?? only(last[index], SIZES);
    const rate = changesPerSecond({ revision, atMs: countedMs }, { ...now, atMs: nowMs });
    return rate === null || rate === 0 ? now : { ...now, changesPerSecond: rate };
  });
  const isSame = figures.every((each, index) =>
    FIELDS.every((field) => each[field] === last[index]?.[field]),
  );
  return { figures, countedMs: isSame ? countedMs : nowMs };
}

/** A recovery and the return of given hash slots raise the revision without any writes. */
function maySkipRevisions({ replication }: ObservedShard): boolean {
  return replication?.ownership?.needsJoin === true || replication?.handover?.phase === 'given';
}

function only(figures: Figures | undefined, fields: readonly string[]): Figures {
  return Object.fromEntries(Object.entries(figures ?? {}).filter(([field]) => fields.includes(field)));
}
