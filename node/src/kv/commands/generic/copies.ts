/** `COPY` and `MOVE`. Each database has its own memory, so a move to another one copies the value, too. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { type ElementPlaces, elementPlaces, placesValue } from '../../pages/collection-value.ts';
import type { SequenceRoot } from '../../pages/sequence.ts';
import { ArgumentReader, flag } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { COST, LongWork, type Steps } from '../../work/long-work.ts';
import { databaseArgument, requireDatabase } from '../support/databases.ts';

export const COPY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'COPY source destination [DB db] [REPLACE]',
    summary: 'Copy a key',
    group: 'generic',
    code: 36,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RO access'), keyAt(2, 'OW update')],
    storesAnyType: true,
    notifications: (args) => [['copy_to', args[1], destinationOfCopy(args)]],
    targetDatabase: destinationOfCopy,
    scriptStepFactor: 2,
    run: copy,
  }),
  command({
    syntax: 'MOVE key db',
    summary: 'Move a key to another database',
    difference: 'Takes time in proportion to the size of the value',
    group: 'generic',
    code: 482,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    storesAnyType: true,
    notifications: ([key, database]) => [
      ['move_from', key],
      ['move_to', key, Number(database)],
    ],
    targetDatabase: ([, database]) => Number(database),
    run: move,
  }),
];

const SAME_KEY = new ErrorReply('ERR source and destination objects are the same');

interface Transfer {
  readonly source: Keyspace;
  readonly record: KeyRecord;
  readonly target: Keyspace;
  readonly destination: string;
  readonly deletesSource: boolean;
}

/** Returns the database that the arguments of a `COPY` name, if they name one. The last one counts. */
function destinationOfCopy(args: readonly string[]): number | undefined {
  const at = args.findLastIndex((arg, index) => index >= 2 && asKeyword(arg) === 'DB');
  return at < 0 ? undefined : Number(args[at + 1]);
}

function copy(source: Keyspace, args: Arguments<2>): Reply | LongWork {
  const [key, destination] = args;
  const { databases } = source;
  const { DB: index = source.database, REPLACE: replaces = false } = new ArgumentReader(args, 2).options({
    DB: (reader: ArgumentReader) => requireDatabase(databases, databaseArgument(reader.next())),
    REPLACE: flag,
  });
  const target = databases.keyspaceOf(index);
  if (source === target && key === destination) return SAME_KEY;
  const record = source.find(key);
  if (record === undefined || (!replaces && target.find(destination) !== undefined)) return 0;
  return transfer({ source, record, target, destination, deletesSource: false });
}

function move(source: Keyspace, [key, indexText]: Arguments<2>): Reply | LongWork {
  const { databases } = source;
  const target = databases.keyspaceOf(requireDatabase(databases, databaseArgument(indexText)));
  if (source === target) return SAME_KEY;
  const record = source.find(key);
  if (record === undefined || target.find(key) !== undefined) return 0;
  return transfer({ source, record, target, destination: key, deletesSource: true });
}

function transfer(request: Transfer): Reply | LongWork {
  const { record, target, destination } = request;
  const places = record.type === 'string' ? undefined : elementPlaces(record.value);
  if (places !== undefined)
    return new LongWork(places.bytes * COST.byte, copyPages(request, places), { storedBytes: places.bytes });
  target.copy(record, destination);
  return finish(request);
}

function* copyPages(request: Transfer, places: ElementPlaces): Steps {
  const { source, record, target, destination } = request;
  const roots: SequenceRoot[] = [];
  for (const root of places.roots) {
    const copying = target.collections.copyOf(source.collections.sequence(root));
    let copied = copying.next();
    for (let cost = 0; copied.done !== true; copied = copying.next()) {
      cost += COST.change + copied.value * COST.byte;
      if (cost < STEP_COST) continue;
      cost = 0;
      yield;
    }
    roots.push(copied.value);
  }
  target.collections.replace(destination, record.type, placesValue({ ...places, roots }), record.expiresAtMs);
  return finish(request);
}

function finish({ source, record, target, destination, deletesSource }: Transfer): Reply {
  if (!deletesSource) return 1;
  source.deliveries.move(record.key, target.database, destination);
  source.remove(record);
  return 1;
}
