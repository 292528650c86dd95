/** Small hashes of the naive store, with field expiry. */
import type { Reply } from '../../lib/redis/reply.ts';

interface Field {
  readonly name: string;
  readonly value: string;
  /** Infinite for a field without a TTL. */
  readonly deadlineMs: number;
}

export interface NaiveHash {
  /** Sorted by expiry time. Expired fields remain until the hash changes. */
  readonly fields: readonly Field[];
  /** The space for expiry times counts towards the quota, and remains after those fields have expired. */
  readonly hasDeadlines: boolean;
}

export const HASH_COMMANDS: ReadonlyMap<number, string> = new Map([
  [260, 'HMGET'],
  [268, 'HINCRBY'],
  [273, 'HPEXPIRE'],
  [279, 'HPEXPIRETIME'],
  [280, 'HPERSIST'],
  [281, 'HSETEX'],
  [282, 'HGETEX'],
  [283, 'HGETDEL'],
]);

const EMPTY: NaiveHash = { fields: [], hasDeadlines: false };

export function withoutExpired(hash: NaiveHash, nowMs: number): NaiveHash {
  return { ...hash, fields: hash.fields.filter(({ deadlineMs }) => deadlineMs > nowMs) };
}

/**
 * `args` are without the key; commands with `FIELDS` name one field, and `HSETEX` and `HGETEX` have `PX`.
 * Returns the reply, and the hash if it has changed.
 */
export function executeOnHash(
  command: string,
  args: readonly string[],
  nowMs: number,
  present = EMPTY,
): [Reply, NaiveHash?] {
  const hash = withoutExpired(present, nowMs);
  const { fields } = hash;
  const find = (wanted: string | undefined): Field | undefined => fields.find(({ name }) => name === wanted);
  if (command === 'HMGET') return [args.map((name) => find(name)?.value ?? null)];
  if (command === 'HINCRBY') {
    const before = find(args[0]);
    const sum = Number(before?.value ?? 0) + Number(args[1]);
    const after = { name: args[0] ?? '', deadlineMs: Infinity, ...before, value: String(sum) };
    return [
      sum,
      {
        ...hash,
        fields: before === undefined ? [...fields, after] : fields.with(fields.indexOf(before), after),
      },
    ];
  }
  if (command === 'HSETEX') {
    const [, ttlMs, , , name = '', value = ''] = args;
    const after = { name, value, deadlineMs: nowMs + Number(ttlMs) };
    const before = find(name);
    if (before?.deadlineMs !== after.deadlineMs) return [1, withDeadline(hash, after, after.deadlineMs)];
    return before.value === value
      ? [1]
      : [1, { ...hash, fields: fields.with(fields.indexOf(before), after) }];
  }
  const field = find(args.at(-1));
  if (command === 'HGETDEL') return field === undefined ? [[null]] : [[field.value], without(hash, field)];
  if (command === 'HGETEX') {
    const deadlineMs = nowMs + Number(args[1]);
    if (field === undefined || field.deadlineMs === deadlineMs) return [[field?.value ?? null]];
    return [[field.value], withDeadline(hash, field, deadlineMs)];
  }
  if (field === undefined) return [[-2]];
  if (command === 'HPEXPIRE') return [[1], withDeadline(hash, field, nowMs + Number(args[0]))];
  if (field.deadlineMs === Infinity) return [[-1]];
  return command === 'HPERSIST' ? [[1], withDeadline(hash, field, Infinity)] : [[field.deadlineMs]];
}

function withDeadline(hash: NaiveHash, field: Field, deadlineMs: number): NaiveHash {
  const others = hash.fields.filter(({ name }) => name !== field.name);
  const position = others.filter((each) => each.deadlineMs <= deadlineMs).length;
  const fields = others.toSpliced(position, 0, { ...field, deadlineMs });
  return { fields, hasDeadlines: fields.some((each) => each.deadlineMs !== Infinity) };
}

/** Only the removal of the first field can free the space for expiry times. */
function without(hash: NaiveHash, field: Field): NaiveHash {
  const fields = hash.fields.filter((each) => each !== field);
  if (hash.fields[0] !== field) return { ...hash, fields };
  return { fields, hasDeadlines: fields.some((each) => each.deadlineMs !== Infinity) };
}

/** The size of the hash for the quota. */
export function hashBytes({ fields, hasDeadlines }: NaiveHash): number {
  let bytes = hasDeadlines ? 19 + fields.length : 1;
  for (const { name, value, deadlineMs } of fields)
    bytes += 2 + name.length + value.length + (deadlineMs === Infinity ? 0 : 6);
  return bytes;
}
