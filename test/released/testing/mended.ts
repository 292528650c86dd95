/**
 * Replies that were wrong in a release and have been fixed since, keyed by release, and then by port and
 * request as in `answers.json`. Nothing else may differ, so that programs written against the release keep
 * working.
 */
export const MENDED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '0.6.0': {
    'paxosctl 45 import exported': 'it overwrote existing keys, which now needs --existing replace',
  },
  // These answers were recorded with the stored shards.
  '0.4.0': {
    'shard 0 clusterPort 8 SELECT 1': 'it was refused, and is supported now',
    'shard 1 clusterPort 8 SELECT 1': 'it was refused, and is supported now',
    'shard 0 clusterPort 9 GET {a}whole': 'the program is in database 1 now, which this shard serves',
    'shard 1 clusterPort 9 GET {a}whole': 'the program is in database 1 now, which shard 0 serves',
  },
};

/** Names and fields of the last release that the changelog lists as removed. */
export const WITHDRAWN: ReadonlySet<unknown> = new Set([
  'GatewayNeedsUpgrade',
  'GatewayPermissionMissing',
  'NotReported',
  'OlderGateways',
  'ShardsNeedUpgrade',
  'olderGateways: list',
  'status.olderGateways: list',
  'paxoskv:command_seconds:p99_5m',
  'paxoskv:commands:rate5m',
  'paxoskv:data_of_heap:ratio',
  'paxoskv:disk_free:ratio',
]);

/** Takes the recorded replies of a program at one port. Any other record is returned as it is. */
export function withoutMended(release: string, port: string, recorded: unknown): unknown {
  const mended = MENDED[release] ?? {};
  if (!Object.keys(mended).some((name) => name.startsWith(`${port} `))) return recorded;
  return Object.fromEntries(
    Object.entries(recorded as object).filter(([request]) => !(`${port} ${request}` in mended)),
  );
}
