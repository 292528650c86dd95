/** `SCRIPT` and `FUNCTION`. Scripts and libraries belong to the cluster, so the store executes most subcommands. */
import assert from 'node:assert/strict';
import type { Command } from '../../kv/declaration/command.ts';
import { FUNCTION_SUBCOMMANDS as FUNCTION } from '../../kv/commands/scripting/functions.ts';
import { SCRIPT_SUBCOMMANDS as SCRIPT } from '../../kv/commands/scripting/scripts.ts';
import { ErrorReply, OK } from '../../redis/reply.ts';
import { type ConnectionCommand, containerCommand, type Subcommand } from './connection-command.ts';

interface ScriptSubcommand extends Subcommand {
  readonly data?: Command;
}

const NOT_BUSY = new ErrorReply('NOTBUSY No scripts in execution right now.');
const NO_DEBUGGER = new ErrorReply(
  'ERR there is no debugger, since scripts run on all replicas: use redis.log',
);

const KILL: Subcommand = {
  name: 'KILL',
  arity: 2,
  usage: '',
  help: 'Answer NOTBUSY: a runaway script ends by itself, and its writes are undone.',
  run: () => NOT_BUSY,
};

export const SCRIPT_CONTAINERS: readonly ConnectionCommand[] = [
  container('SCRIPT', [
    inStore('LOAD', SCRIPT.load, '<script>', 'Store a script in the cluster and return its SHA-1.'),
    inStore('EXISTS', SCRIPT.exists, '<sha1> [<sha1> ...]', 'Return for each whether the script is stored.'),
    inStore('FLUSH', SCRIPT.flush, '[ASYNC|SYNC]', 'Remove all scripts.'),
    KILL,
    {
      name: 'DEBUG',
      arity: 3,
      usage: 'NO',
      help: 'Accepted, without effect: there is no debugger.',
      run: (_caller, args) => (args[1]?.toUpperCase() === 'NO' ? OK : NO_DEBUGGER),
    },
  ]),
  container('FUNCTION', [
    inStore('LOAD', FUNCTION.load, '[REPLACE] <code>', 'Store a library in the cluster and return its name.'),
    inStore('DELETE', FUNCTION.delete, '<library>', 'Remove a library.'),
    inStore('FLUSH', FUNCTION.flush, '[ASYNC|SYNC]', 'Remove all libraries.'),
    inStore('LIST', FUNCTION.list, '[LIBRARYNAME <pattern>] [WITHCODE]', 'Describe the libraries.'),
    inStore('STATS', FUNCTION.stats, '', 'Count the libraries and functions.'),
    inStore('DUMP', FUNCTION.dump, '', 'Return all libraries as a payload for RESTORE.'),
    inStore(
      'RESTORE',
      FUNCTION.restore,
      '<payload> [FLUSH|APPEND|REPLACE]',
      'Load the libraries of a payload.',
    ),
    KILL,
  ]),
];

function inStore(name: string, data: Command, usage: string, help: string): ScriptSubcommand {
  return {
    name,
    arity: data.arity,
    usage,
    help,
    data,
    run: () => assert.fail('command-is-known: the store executes this subcommand'),
  };
}

function container(name: string, subcommands: readonly ScriptSubcommand[]): ConnectionCommand {
  const own = containerCommand(name, 'noscript', subcommands);
  return {
    ...own,
    delegate: (_caller, args) =>
      own.refuse(args) === undefined
        ? subcommands.find((each) => each.name === args[0]?.toUpperCase())?.data
        : undefined,
  };
}
