/** The part of a sharded database that a listing or a prefix watch asks for. */
import { InvalidInput } from '../../../../lib/errors.ts';
import { SHARDS_MAX } from '../../../../lib/sharding/layout.ts';
import { ALL_SLOTS, type SlotRange } from '../../../../lib/sharding/ownership.ts';
import { integerParameter } from '../transport/query.ts';

export interface Scope {
  /** It stands for the range that this shard has when the request arrives. */
  readonly shard?: number | undefined;
  /** Unlike the number of a shard, a range means the same keys before and after a split. */
  readonly slots?: SlotRange | undefined;
}

/** Parses the parameters `shard` and `slots`. Throws `InvalidInput`. */
export function parseScope(
  parameters: ReadonlyMap<string, string>,
  database: number,
  isPrefix = true,
): Scope {
  const [name, second] = ['shard', 'slots'].filter((each) => parameters.has(each));
  if (name === undefined) return {};
  const text = parameters.get(name) ?? '';
  if (second !== undefined) throw new InvalidInput(name, text, `cannot be combined with ${second}`);
  if (database !== 0 || !isPrefix)
    throw new InvalidInput(name, text, 'applies only to a prefix in database 0');
  if (name === 'shard') return { shard: integerParameter(parameters, name, 0, SHARDS_MAX - 1, 0) };
  const [, first = Number.NaN, last = Number.NaN] = /^(\d{1,5})-(\d{1,5})$/.exec(text)?.map(Number) ?? [];
  if (first <= last && last <= ALL_SLOTS.last) return { slots: { first, last } };
  throw new InvalidInput(
    name,
    text,
    `must be a range of hash slots within 0-${ALL_SLOTS.last}, such as 0-8191`,
  );
}
