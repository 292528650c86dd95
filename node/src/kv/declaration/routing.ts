/**
 * The part of a command's declaration that says where its requests go in a sharded cluster. A command that
 * uses only the keys that it declares needs none of it.
 */
import type { Division, Merge } from '../../../lib/gateway-protocol/command-route.ts';

type RequestPolicy = 'all_nodes' | 'all_shards' | 'multi_shard' | 'special';
type ResponsePolicy =
  | 'one_succeeded'
  | 'all_succeeded'
  | 'agg_logical_and'
  | 'agg_min'
  | 'agg_sum'
  | 'special';

/** A command tip, with the meaning that Redis gives it. */
export type Tip =
  | 'nondeterministic_output'
  | 'nondeterministic_output_order'
  | `request_policy:${RequestPolicy}`
  | `response_policy:${ResponsePolicy}`;

export interface RoutingDeclaration {
  /** What `COMMAND INFO` tells cluster clients and proxies. PaxosKV itself does not route by tips. */
  readonly tips?: readonly Tip[];
  /**
   * Replaces `tips` in a sharded cluster. `multi_shard` belongs here if the command is atomic across hash
   * slots in a cluster without shards, because the tip makes clients split it. A command whose condition
   * covers all of its keys, such as `MSETNX`, must never be split.
   */
  readonly shardedTips?: readonly Tip[];
  /**
   * Either `any` shard may execute the command, or only the `first` one. By default, a gateway sends a
   * command without keys to shard 0 while that is available.
   */
  readonly shard?: 'any' | 'first';
  /** A gateway sends the command to all shards, and merges their replies in this way. */
  readonly merge?: Merge;
  /** Outside transactions and scripts, a gateway divides the command by hash slot in this way. */
  readonly division?: Division;
  /** The command counts, lists or deletes keys that it does not name. The executor's checks depend on it. */
  readonly allKeysOf?: 'selectedDatabase' | 'everyDatabase';
  /** The two arguments are databases that exchange their keys. The executor's checks depend on it. */
  readonly swapsDatabases?: true;
  /**
   * The arguments that are shard channels. They have hash slots like keys, but are not keys for ACL rules.
   * The executor's checks depend on it.
   */
  readonly shardChannels?: 'first' | 'all';
}

export type Routing = {
  readonly [Field in keyof Required<RoutingDeclaration>]: RoutingDeclaration[Field];
};

/** Every result has the same fields in the same order, which keeps property accesses monomorphic. */
export function routingOf(declaration: RoutingDeclaration): Routing {
  const { tips, shardedTips, shard, merge, division, allKeysOf, swapsDatabases, shardChannels } = declaration;
  return { tips, shardedTips, shard, merge, division, allKeysOf, swapsDatabases, shardChannels };
}
