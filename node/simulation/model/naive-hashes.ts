/** Hashes of the naive store, with field expiry. */
import type { Reply } from '../../lib/redis/reply.ts';

interface Field {
  readonly name: string;
  readonly value: string;
  /** Infinite for a field without a TTL. */
  readonly expiryMs: number;
}

export interface NaiveHash {
  /** Sorted by expiry time. Expired fields remain until a small hash changes. */
  readonly fields: readonly Field[];
  /** The space for expiry times counts towards the quota, and remains after those fields have expired. */
  readonly hasExpiries: boolean;
  /** A hash that has held too long a value keeps each expired field until it is deleted or overwritten. */
  readonly isLarge?: boolean;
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

/** The limit is on the whole hash. No hash of the simulator is near it, so one value decides. */
export const SHORT_HASH_BYTES_MAX = 2048;

const EMPTY: NaiveHash = { fields: [], hasExpiries: false };

export function withoutExpired(hash: NaiveHash, nowMs: number): NaiveHash {
  return { ...hash, fields: hash.fields.filter(({ expiryMs }) => expiryMs > nowMs) };
}

/** Active expiry deletes at most `fieldsMax` fields of a large hash, ordered by expiry time and name. */
export function afterActiveExpiry(hash: NaiveHash, nowMs: number, fieldsMax: number): NaiveHash {
  const deleted = hash.fields
    .filter(({ expiryMs }) => expiryMs <= nowMs)
    .toSorted((a, b) => a.expiryMs - b.expiryMs || (a.name < b.name ? -1 : 1))
    .slice(0, hash.isLarge === true ? fieldsMax : Infinity);
  return { ...hash, fields: hash.fields.filter((field) => !deleted.includes(field)) };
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
  const [reply, hash] = executeOnLiveFields(command, args, nowMs, withoutExpired(present, nowMs));
  if (hash === undefined) return [reply];
  const { fields } = hash;
  if (present.isLarge !== true || fields.length === 0)
    return [reply, { ...hash, isLarge: fields.some(({ value }) => value.length > SHORT_HASH_BYTES_MAX) }];
  const expired = present.fields.filter(
    ({ name, expiryMs }) => expiryMs <= nowMs && !fields.some((field) => field.name === name),
  );
  return [reply, { ...hash, fields: [...expired, ...fields], isLarge: true }];
}

function executeOnLiveFields(
  command: string,
  args: readonly string[],
  nowMs: number,
  hash: NaiveHash,
): [Reply, NaiveHash?] {
  const { fields } = hash;
  const find = (wanted: string | undefined): Field | undefined => fields.find(({ name }) => name === wanted);
  if (command === 'HMGET') return [args.map((name) => find(name)?.value ?? null)];
  if (command === 'HSET') return setFields(hash, args);
  if (command === 'HINCRBY') {
    const before = find(args[0]);
    const sum = Number(before?.value ?? 0) + Number(args[1]);
    const after = { name: args[0] ?? '', expiryMs: Infinity, ...before, value: String(sum) };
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
    const after = { name, value, expiryMs: nowMs + Number(ttlMs) };
    const before = find(name);
    if (before?.expiryMs !== after.expiryMs) return [1, withExpiry(hash, after, after.expiryMs)];
    return before.value === value
      ? [1]
      : [1, { ...hash, fields: fields.with(fields.indexOf(before), after) }];
  }
  const field = find(args.at(-1));
  if (command === 'HGETDEL') return field === undefined ? [[null]] : [[field.value], without(hash, field)];
  if (command === 'HGETEX') {
    const expiryMs = nowMs + Number(args[1]);
    if (field === undefined || field.expiryMs === expiryMs) return [[field?.value ?? null]];
    return [[field.value], withExpiry(hash, field, expiryMs)];
  }
  if (field === undefined) return [[-2]];
  if (command === 'HPEXPIRE') return [[1], withExpiry(hash, field, nowMs + Number(args[0]))];
  if (field.expiryMs === Infinity) return [[-1]];
  return command === 'HPERSIST' ? [[1], withExpiry(hash, field, Infinity)] : [[field.expiryMs]];
}

/** Only documents use `HSET`. Each call changes a field, and the size of their hashes is not modelled. */
function setFields(before: NaiveHash, pairs: readonly string[]): [Reply, NaiveHash] {
  let hash = before;
  for (let at = 0; at < pairs.length; at += 2) {
    const [name = '', value = ''] = pairs.slice(at);
    hash = withExpiry(hash, { name, value, expiryMs: Infinity }, Infinity);
  }
  return [hash.fields.length - before.fields.length, hash];
}

function withExpiry(hash: NaiveHash, field: Field, expiryMs: number): NaiveHash {
  const others = hash.fields.filter(({ name }) => name !== field.name);
  const position = others.filter((each) => each.expiryMs <= expiryMs).length;
  const fields = others.toSpliced(position, 0, { ...field, expiryMs });
  return { fields, hasExpiries: fields.some((each) => each.expiryMs !== Infinity) };
}

/** Only the removal of the first field can free the space for expiry times. */
function without(hash: NaiveHash, field: Field): NaiveHash {
  const fields = hash.fields.filter((each) => each !== field);
  if (hash.fields[0] !== field) return { ...hash, fields };
  return { fields, hasExpiries: fields.some((each) => each.expiryMs !== Infinity) };
}

/** The size of the hash for the quota. */
export function hashBytes({ fields, hasExpiries }: NaiveHash): number {
  let bytes = hasExpiries ? 19 + fields.length : 1;
  for (const { name, value, expiryMs } of fields)
    bytes += 2 + name.length + value.length + (expiryMs === Infinity ? 0 : 6);
  return bytes;
}
