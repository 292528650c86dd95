/** Reads and checks the options of `paxosctl restore-keys`. */
import type { CommandPosition } from '../../lib/admin-api/halt.ts';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { Glob } from '../../lib/redis/glob.ts';
import { DATABASES_MAX } from '../../src/kv/limits.ts';
import { type RestoreTarget, targetOf } from '../archive/restore-target.ts';
import { ALLOW_INCOMPLETE } from '../records/incomplete-copy.ts';
import { ALLOW_INCOMPLETE_SEARCH } from '../search/incomplete-search.ts';

/** The options that do not locate the source or choose a time in it. The kubectl plugin offers them too. */
export const RESTORE_KEYS_OPTIONS: readonly OptionSpec[] = [
  {
    name: 'before-flush',
    value: '[SHARD=]SLOT:N',
    help: 'restore what this flush deleted; the position is in the log event database-flushed (repeatable, once for each shard)',
    repeatable: true,
  },
  { name: 'database', value: 'NUMBER', help: 'restore only this database' },
  { name: 'to-database', value: 'NUMBER', help: 'restore the keys of one database into this one' },
  {
    name: 'match',
    value: 'PATTERN',
    help: 'restore only the keys that match this pattern, as in SCAN (repeatable)',
    repeatable: true,
  },
  {
    name: 'except',
    value: 'PATTERN',
    help: 'omit the keys that match this pattern (repeatable)',
    repeatable: true,
  },
  {
    name: 'existing',
    value: 'CHOICE',
    help: 'what to do with keys that exist: merge (only with --before-flush), replace or skip',
  },
  {
    name: 'list-end',
    value: 'END',
    help: 'with merge: the end of a list from which workers pop, left or right; old elements go there',
  },
  {
    name: 'receipt',
    value: 'NAME',
    help: 'start a separate restore under this name, which restores keys again that earlier runs restored',
  },
  {
    name: 'wait',
    value: 'TIME',
    help: 'how long to wait until the flush has been archived',
    fallback: '1m',
  },
  { name: 'ignore-quota', help: 'begin even if the keys do not seem to fit into a quota' },
  { name: 'yes', help: 'restore the keys, instead of showing a preview' },
  ALLOW_INCOMPLETE_SEARCH,
  ALLOW_INCOMPLETE,
];

export type Existing = 'merge' | 'replace' | 'skip';
export type ListEnd = 'left' | 'right';

export interface FlushPosition extends CommandPosition {
  readonly shard: number;
  /** The value of the option, for messages. */
  readonly text: string;
}

/** What to do with keys that exist. */
export interface Policy {
  /** If it is undefined, such a key stops the restore. */
  readonly existing: Existing | undefined;
  readonly listEnd: ListEnd | undefined;
}

export interface RestoreRequest extends Policy {
  readonly from: string;
  /** In the order of their shards. It is empty unless `--before-flush` is given. */
  readonly flushes: readonly FlushPosition[];
  readonly target: RestoreTarget;
  readonly waitMs: number;
  readonly database: number | undefined;
  readonly toDatabase: number | undefined;
  /** Whether `--match` and `--except` select a key, which has one byte per character. */
  readonly matches: (key: string) => boolean;
  readonly restoresIndexes: boolean;
  readonly receiptName: string | undefined;
  readonly ignoresQuota: boolean;
  readonly writes: boolean;
}

/** Throws `InvalidInput` or `CommandFailure`. */
export function requestOf(line: CommandLine): RestoreRequest {
  const from = line.text('from');
  if (from === undefined)
    throw new CommandFailure(
      EXIT.usage,
      '--from must name an archive or a backup file',
      'paxosctl restore-keys --help',
    );
  const flushes = flushesOf(line);
  const receiptName = line.text('receipt');
  if (receiptName !== undefined && !/^[\w.-]{1,64}$/.test(receiptName))
    throw new InvalidInput('--receipt', receiptName, 'must be at most 64 letters, digits, dots and dashes');
  const databaseIn = (name: string): number | undefined =>
    line.has(name) ? line.integer(name, 0, DATABASES_MAX - 1) : undefined;
  return {
    from,
    flushes,
    target: targetOf(line),
    waitMs: line.durationMs('wait', 0) as number,
    database: databaseIn('database'),
    toDatabase: databaseIn('to-database'),
    matches: matcherOf(line),
    restoresIndexes: !line.has('match'),
    ...policyOf(line),
    receiptName,
    ignoresQuota: line.has('ignore-quota'),
    writes: line.has('yes'),
  };
}

function flushesOf(line: CommandLine): FlushPosition[] {
  const flushes = new Map<number, FlushPosition>();
  for (const text of line.texts('before-flush')) {
    const invalid = (rule: string): InvalidInput => new InvalidInput('--before-flush', text, rule);
    const other = ['time', 'backup', 'clock'].find((name) => line.has(name));
    if (other !== undefined) throw invalid(`must not be given with --${other}`);
    const [, shard = '0', slot, position] = /^(?:(\d{1,2})=)?([1-9]\d{0,14}):(\d{1,9})$/.exec(text) ?? [];
    if (slot === undefined)
      throw invalid(
        'must be the position from the log event database-flushed, such as 517:3, or 1=517:3 for shard 1',
      );
    if (flushes.has(Number(shard)))
      throw invalid('must be given only once for each shard, in the form SHARD=SLOT:N');
    flushes.set(Number(shard), {
      shard: Number(shard),
      slot: Number(slot),
      position: Number(position),
      text,
    });
  }
  return [...flushes.values()].toSorted((a, b) => a.shard - b.shard);
}

function policyOf(line: CommandLine): Policy {
  const [existing, listEnd] = [line.text('existing'), line.text('list-end')];
  if (existing !== undefined && existing !== 'merge' && existing !== 'replace' && existing !== 'skip')
    throw new InvalidInput('--existing', existing, 'must be merge, replace or skip');
  if (existing === 'merge' && !line.has('before-flush'))
    throw new InvalidInput(
      '--existing',
      existing,
      'must be replace or skip without --before-flush, because a merge would repeat the elements that are still in a list',
    );
  if (listEnd !== undefined && listEnd !== 'left' && listEnd !== 'right')
    throw new InvalidInput('--list-end', listEnd, 'must be left or right, the end from which workers pop');
  if (listEnd !== undefined && existing !== 'merge')
    throw new InvalidInput('--list-end', listEnd, 'needs --existing merge');
  return { existing, listEnd };
}

function matcherOf(line: CommandLine): (key: string) => boolean {
  const globsOf = (name: string): Glob[] =>
    line.texts(name).map((pattern) => new Glob(Buffer.from(pattern, 'utf8').toString('latin1')));
  const [wanted, omitted] = [globsOf('match'), globsOf('except')];
  return (key) =>
    (wanted.length === 0 || wanted.some((glob) => glob.matches(key))) &&
    !omitted.some((glob) => glob.matches(key));
}
