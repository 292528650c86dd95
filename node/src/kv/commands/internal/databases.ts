/** The commands that choose the database of other commands. */
import assert from 'node:assert/strict';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import type { Command, CommandOf } from '../../declaration/command.ts';
import { storeCommand } from '../../scope/store-scope.ts';
import { decodeInDatabase, inDatabase } from '../../wrappers/in-database.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { databaseArgument, requireDatabase } from '../support/databases.ts';

/** `SELECT` in a transaction or a script. By itself it only checks the index. */
export const SELECT: Command = storeCommand({
  syntax: 'kv.select index',
  summary: 'Choose the database for the rest of a transaction or a script',
  group: 'internal',
  code: INTERNAL.select,
  flags: ['readonly'],
  run({ databases }, [text]) {
    const index = requireDatabase(databases, databaseArgument(text));
    if (databases.journal !== undefined) databases.select(index);
    return OK;
  },
});

export function inDatabaseCommands(commandOf: CommandOf): Command[] {
  return [
    // Whether it enlarges the data depends on the command inside: see `growsData`.
    storeCommand({
      syntax: 'kv.in database code [arg ...]',
      summary: 'Execute a write in a database other than 0',
      group: 'internal',
      code: INTERNAL.inDatabase,
      flags: ['write'],
      blockingWrite(wrapped) {
        const blockingWrite = commandOf(Number(wrapped[1])).blockingWrite;
        if (blockingWrite === undefined) return undefined;
        const { database, args } = decodeInDatabase(wrapped);
        const plan = blockingWrite(args);
        return plan === undefined || plan instanceof ErrorReply ? plan : { ...plan, database };
      },
      run: isUnwrapped,
    }),
    storeCommand({
      syntax: 'kv.in.read database code [arg ...]',
      summary: 'Execute a read in a database other than 0',
      group: 'internal',
      code: INTERNAL.readInDatabase,
      flags: ['readonly'],
      blockingRead(wrapped) {
        const blockingRead = commandOf(Number(wrapped[1])).blockingRead;
        if (blockingRead === undefined) return undefined;
        const { database, code, args } = decodeInDatabase(wrapped);
        const plan = blockingRead(args);
        if (plan === undefined) return undefined;
        return {
          ...plan,
          database,
          argsFrom: (keyspace) => inDatabase(database, 'read', code, plan.argsFrom(keyspace)).args,
        };
      },
      run: isUnwrapped,
    }),
  ];
}

function isUnwrapped(): never {
  assert.fail('command-is-known: the executor unwraps kv.in itself, so that the command inside can pause');
}
