/** The responses that send a client to other shards. */
import { hostAndPort } from '../../../../lib/addresses.ts';
import { servingMember, type ShardView } from '../../../../lib/admin-api/shards.ts';
import { rangeText, type SlotRange } from '../../../../lib/sharding/ownership.ts';
import type { Problem } from '../transport/problem.ts';

/** Returns undefined while the addresses of the shard are unknown. */
export function movedTo({ shard, slots, report }: ShardView): Problem | undefined {
  const first = report === null ? undefined : servingMember(report);
  if (report === null || first === undefined) return undefined;
  const members = new Set([first, ...report.members.filter(({ isVoter }) => isVoter)]);
  const addresses = Array.from(members, ({ host, httpPort }) => hostAndPort(host, httpPort));
  const redirectTo = hostAndPort(first.host, first.httpPort);
  return {
    status: 307,
    name: 'moved',
    title: 'Served by another shard',
    detail: `shard ${shard} serves this request: repeat it at ${redirectTo}`,
    more: { outcome: 'not-done', shard, slots: rangeText(slots), addresses },
    redirectTo,
  };
}

export function rangeRequired(parts: readonly SlotRange[]): Problem {
  const ranges = parts.map(rangeText);
  return {
    status: 409,
    name: 'range-required',
    title: 'A range of hash slots is required',
    detail: `in a sharded cluster, a listing or a prefix watch must stay within one shard: send one request for each of ${ranges.map((range) => `slots=${range}`).join(', ')}, or use a prefix with a hash tag`,
    more: { outcome: 'not-done', ranges },
  };
}
