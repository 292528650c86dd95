/**
 * Replies that were wrong in a release and have been fixed since, keyed by release, and then by port and
 * request as in `answers.json`. Nothing else may differ, so that programs written against the release keep
 * working.
 */
const STANDALONE =
  'a Redis that is no cluster refuses it, and clients that got an answer went on as if it were one';
const SUPPORTED = 'it was refused, and is supported now';
const TYPED_WORD = 'the word as it was typed now ranks above other words with its stem';
const LISTS_BLOOM = 'the list includes the module of Bloom filters now';
const IN_DATABASE_1 = 'the program is in database 1 now, and has copied one of its keys to database 0';

const EXISTING_KEYS = {
  'paxosctl 45 import exported': 'it overwrote existing keys, which now needs --existing replace',
};

const CLUSTER_DATABASES = {
  'redisCluster 4 SELECT 1': SUPPORTED,
  'redisCluster 67 DBSIZE': IN_DATABASE_1,
};

const DATABASES = {
  ...CLUSTER_DATABASES,
  'redis 4 SELECT 1': SUPPORTED,
  'redis 67 DBSIZE': IN_DATABASE_1,
};

export const MENDED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '0.6.0': EXISTING_KEYS,
  '0.5.0': {
    ...EXISTING_KEYS,
    ...Object.fromEntries(
      ['version6', 'gatewayVersion6'].flatMap((port) => [
        [`${port} 52 MODULE LIST`, LISTS_BLOOM],
        [`${port} 61 FT.CREATE other SCHEMA p GEO`, SUPPORTED],
        [`${port} 69 FT.SEARCH h dog WITHSCORES SCORER TFIDF INFIELDS 1 t RETURN 3 n AS number`, TYPED_WORD],
        [`${port} 86 FT.AGGREGATE h *`, SUPPORTED],
      ]),
    ),
  },
  '0.4.0': {
    ...EXISTING_KEYS,
    ...CLUSTER_DATABASES,
    'shard 0 clusterPort 8 SELECT 1': SUPPORTED,
    'shard 1 clusterPort 8 SELECT 1': SUPPORTED,
    'shard 0 clusterPort 9 GET {a}whole': 'the program is in database 1 now, which this shard serves',
    'shard 1 clusterPort 9 GET {a}whole': 'the program is in database 1 now, which shard 0 serves',
  },
  '0.3.0': { ...EXISTING_KEYS, ...CLUSTER_DATABASES },
  '0.2.0': { ...EXISTING_KEYS, ...DATABASES },
  '0.1.0': {
    ...DATABASES,
    'redis 128 ASKING': STANDALONE,
    'redis 154 CLIENT TRACKING ON': SUPPORTED,
    'redisCluster 154 CLIENT TRACKING ON': SUPPORTED,
    'redis 172 CLUSTER INFO': STANDALONE,
    'redis 173 CLUSTER SLOTS': STANDALONE,
    'redis 174 CLUSTER SHARDS': STANDALONE,
    'redis 175 CLUSTER NODES': STANDALONE,
    'redis 176 CLUSTER MYID': STANDALONE,
    'redis 177 CLUSTER KEYSLOT a': STANDALONE,
    'redis 179 CLUSTER HELP': STANDALONE,
  },
};

/** Takes the recorded replies of a program at one port. Any other record is returned as it is. */
export function withoutMended(release: string, port: string, recorded: unknown): unknown {
  const mended = MENDED[release] ?? {};
  if (!Object.keys(mended).some((name) => name.startsWith(`${port} `))) return recorded;
  return Object.fromEntries(
    Object.entries(recorded as object).filter(([request]) => !(`${port} ${request}` in mended)),
  );
}
