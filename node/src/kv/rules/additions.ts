/**
 * What each released cluster version added. Whatever the table lacks belongs to the open version, so a new
 * command or setting declares none. Logs and archives are replayed by this table, so no row may ever change.
 */
import { VERSION } from '../../paxos/cluster-version.ts';
import type { Addition, NamedAddition } from '../keyspace/data-rules.ts';

/** Each text is a list of words. A word in `codes` is a command code or an inclusive range of them. */
interface Release extends Partial<Record<NamedAddition['kind'], string>> {
  readonly version: number;
  readonly codes: string;
}

const RELEASES: readonly Release[] = [
  {
    version: 1,
    codes: '1-16 20-24 30-45 50-58 200-206',
  },
  {
    version: 2,
    codes: '210-213 220',
  },
  {
    version: 3,
    codes: `17-18 256-280 288-315 320-336 352-364 368-379 384-390 396-398 400-408 432-441 448-457
      480-485 512-513 544-549 576-591 608-609 640-644 672`,
    setting: `acllog-max-len latency-monitor-threshold notify-keyspace-events slowlog-log-slower-than
      slowlog-max-len stream-node-max-entries tracking-table-max-keys busy-reply-threshold
      hash-max-listpack-entries hash-max-listpack-value list-compress-depth list-max-listpack-size
      set-max-intset-entries set-max-listpack-entries set-max-listpack-value
      zset-max-listpack-entries zset-max-listpack-value`,
    standIn: `PING ECHO SELECT INFO ACL ASKING AUTH CLIENT CLUSTER COMMAND CONFIG DEBUG DISCARD EXEC HELLO
      LATENCY MEMORY MONITOR MULTI PSUBSCRIBE PUBSUB PUNSUBSCRIBE PXKV.ONCE PXKV.SESSION QUIT
      READONLY READWRITE RESET ROLE SLOWLOG SSUBSCRIBE SUBSCRIBE SUNSUBSCRIBE FUNCTION SCRIPT
      UNSUBSCRIBE UNWATCH WAIT WAITAOF WATCH`,
  },
  {
    version: 4,
    codes: '221-222 226-227 230-233 240-242 250 281-283 486-490 514 550-551 610',
    setting: `work-budget enforce-memory-budget databases timeout maxmemory maxmemory-policy
      maxmemory-samples dbN-maxmemory dbN-maxmemory-policy`,
    standIn: `MEMORY|USAGE MEMORY|PURGE CLUSTER|KEYSLOT PUBSUB|CHANNELS PUBSUB|SHARDCHANNELS PUBSUB|NUMSUB
      PUBSUB|SHARDNUMSUB PUBSUB|NUMPAT`,
    aclRule: 'databases',
  },
  {
    version: 5,
    codes: '228 234-239 251-253',
    setting: `dump-format replication-topology track-idle-time active-defrag-cycle-max
      active-defrag-cycle-min active-defrag-ignore-bytes active-defrag-max-scan-fields
      active-defrag-threshold-lower active-defrag-threshold-upper active-expire-effort
      activedefrag activerehashing aof-rewrite-incremental-fsync aof-use-rdb-preamble
      auto-aof-rewrite-min-size auto-aof-rewrite-percentage dynamic-hz hz jemalloc-bg-thread
      lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del lazyfree-lazy-user-del
      lazyfree-lazy-user-flush maxmemory-eviction-tenacity no-appendfsync-on-rewrite
      rdb-save-incremental-fsync rdbcompression repl-backlog-ttl repl-disable-tcp-nodelay
      repl-diskless-load repl-diskless-sync repl-diskless-sync-delay repl-ping-replica-period
      repl-timeout replica-lazy-flush stop-writes-on-bgsave-error`,
  },
  {
    version: 6,
    codes: '229 700-724 740-745',
    setting: 'pipeline-order cross-slot-commands json-and-search',
  },
  {
    version: 7,
    codes: '207 316-318 746-749 759-762 770-779',
    setting: 'search-default-dialect dbN-unconfirmed-pops',
    aclRule: 'ft.config',
  },
];

/** The values that a setting gained after its release, which the version gate keeps out of older logs. */
const LATER_VALUES: ReadonlyMap<string, number> = new Map([['cross-slot-commands auto', 8]]);

const CODE_VERSIONS = versionsBy(({ codes }) => wordsOf(codes).flatMap(codesIn));
const NAME_VERSIONS: Readonly<Record<NamedAddition['kind'], ReadonlyMap<string, number>>> = {
  setting: versionsBy(({ setting }) => wordsOf(setting)),
  standIn: versionsBy(({ standIn }) => wordsOf(standIn)),
  aclRule: versionsBy(({ aclRule }) => wordsOf(aclRule)),
};

/** The first cluster version that has the command, the setting, the stand-in or the ACL rule. */
export function firstVersionOf(addition: Addition): number {
  const released =
    'code' in addition ? CODE_VERSIONS.get(addition.code) : NAME_VERSIONS[addition.kind].get(addition.name);
  return released ?? VERSION;
}

/** The first cluster version whose log may give the setting this value. */
export function firstVersionOfValue(setting: NamedAddition, text: string): number {
  return LATER_VALUES.get(`${setting.name} ${text.toLowerCase()}`) ?? firstVersionOf(setting);
}

function versionsBy<Key>(keysOf: (release: Release) => readonly Key[]): ReadonlyMap<Key, number> {
  return new Map(
    RELEASES.flatMap((release) => keysOf(release).map((key) => [key, release.version] as const)),
  );
}

function wordsOf(text = ''): string[] {
  return text.match(/\S+/g) ?? [];
}

function codesIn(range: string): number[] {
  const [first = 0, last = first] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
}
