/** SAVE, BGSAVE, BGREWRITEAOF and LASTSAVE. A save is a snapshot of this replica, in its data directory. */
import { ArgumentReader } from '../../../kv/declaration/argument-reader.ts';
import { ErrorReply, OK, Status } from '../../../../lib/redis/reply.ts';
import { type ClientReply, LaterReply } from '../wire/client-reply.ts';
import type { Caller } from '../client/caller.ts';
import { type ConnectionCommand, connectionCommand } from './connection-command.ts';

const STARTED = new Status('Background saving started');
const SCHEDULED = new Status('Background saving scheduled');
const IN_PROGRESS = new ErrorReply('ERR Background save already in progress');
const REWRITE_STARTED = new Status('Background append only file rewriting started');
const REWRITE_IN_PROGRESS = new ErrorReply('ERR Background append only file rewriting already in progress');
const IN_TRANSACTION = new ErrorReply('ERR Command not allowed inside a transaction');

export const SAVE_COMMANDS: readonly ConnectionCommand[] = [
  {
    ...connectionCommand({
      syntax: 'SAVE',
      summary: 'Take a snapshot, and wait until it is on disk',
      difference: 'A snapshot of one replica, not an RDB file. Other clients are not blocked',
      group: 'server',
      flags: ['admin', 'noscript'],
      waitsFor: 'all',
      run: save,
    }),
    refuse: () => IN_TRANSACTION,
  },
  connectionCommand({
    syntax: 'BGSAVE [SCHEDULE]',
    summary: 'Take a snapshot in the background',
    difference: 'A snapshot of one replica, not an RDB file',
    group: 'server',
    arity: -1,
    flags: ['admin', 'noscript'],
    waitsFor: 'writes',
    run: saveInBackground,
  }),
  connectionCommand({
    syntax: 'BGREWRITEAOF',
    summary: 'Take a snapshot in the background, so that the log can be trimmed',
    difference: 'Covers one replica',
    group: 'server',
    flags: ['admin', 'noscript'],
    waitsFor: 'writes',
    run: rewriteInBackground,
  }),
  connectionCommand({
    syntax: 'LASTSAVE',
    summary: 'Return when the data was last saved',
    difference:
      'Normally the current time. After `SAVE` or `BGSAVE`, it stops advancing until a save succeeds',
    group: 'server',
    flags: ['loading', 'stale', 'fast'],
    tips: ['nondeterministic_output'],
    run: ({ server }) => Math.floor(server.saves.savedAtMs / 1000),
  }),
];

function save({ server }: Caller): LaterReply {
  return new LaterReply((reply) =>
    server.saves.begin((error) => reply(error === undefined ? OK : failed(error))),
  );
}

/** A failure after the reply appears in the replica's log, and in `rdb_last_bgsave_status` of INFO. */
function saveInBackground({ server }: Caller, args: readonly string[]): ClientReply {
  const reader = new ArgumentReader(args);
  const maySchedule = reader.accept('SCHEDULE');
  reader.end();
  const isRunning = server.saves.runningMs !== undefined;
  if (isRunning && !maySchedule) return IN_PROGRESS;
  let reply: ClientReply = isRunning ? SCHEDULED : STARTED;
  server.saves.begin((error) => {
    if (error !== undefined) reply = failed(error);
  });
  return reply;
}

/** A failure after the reply appears in the replica's log, and in `aof_last_bgrewrite_status` of INFO. */
function rewriteInBackground({ server }: Caller): ClientReply {
  if (server.saves.isRewriting) return REWRITE_IN_PROGRESS;
  let reply: ClientReply = REWRITE_STARTED;
  server.saves.rewrite((error) => {
    if (error !== undefined) reply = failed(error);
  });
  return reply;
}

function failed(error: Error): ErrorReply {
  return new ErrorReply(`ERR no snapshot was taken: ${error.message}`);
}
