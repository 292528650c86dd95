/**
 * `SCRIPT` and `FUNCTION`. Scripts and libraries belong to the cluster, so the store executes most
 * subcommands.
 */
import assert from 'node:assert/strict';
import type { Command } from '../../../kv/declaration/command.ts';
import { FUNCTION_SUBCOMMANDS as FUNCTION } from '../../../kv/commands/scripting/functions.ts';
import { SCRIPT_SUBCOMMANDS as SCRIPT } from '../../../kv/commands/scripting/scripts.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import {
  type ConnectionCommand,
  containerCommand,
  subcommand,
  type Subcommand,
} from './connection-command.ts';

const NOT_BUSY = new ErrorReply('NOTBUSY No scripts in execution right now.');
const NO_DEBUGGER = new ErrorReply(
  'ERR there is no debugger, since scripts run on all replicas: use redis.log',
);

const KILL = subcommand({
  syntax: 'KILL',
  summary: 'Stop the running script or function',
  difference: 'Always returns NOTBUSY, because scripts stop when they exceed their budget',
  tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
  run: () => NOT_BUSY,
});

export const SCRIPT_CONTAINERS: readonly ConnectionCommand[] = [
  containerCommand({
    syntax: 'SCRIPT subcommand [arg ...]',
    summary: 'Manage scripts',
    group: 'scripting',
    flags: ['noscript'],
    subcommands: [
      ...Object.values(SCRIPT).map(delegated),
      KILL,
      subcommand({
        syntax: 'DEBUG NO',
        summary: 'Leave the debugger off',
        difference: 'There is no debugger',
        run: (_caller, [, mode]) => (mode.toUpperCase() === 'NO' ? OK : NO_DEBUGGER),
      }),
    ],
  }),
  containerCommand({
    syntax: 'FUNCTION subcommand [arg ...]',
    summary: 'Manage libraries of functions',
    group: 'scripting',
    flags: ['noscript'],
    subcommands: [...Object.values(FUNCTION).map(delegated), KILL],
  }),
];

/** The parameters of the state machine's command begin with the name of the subcommand. */
function delegated(command: Command): Subcommand {
  const declared = subcommand({
    syntax: command.parameters,
    summary: command.summary,
    difference: command.difference,
    run: () => assert.fail('command-is-known: the state machine executes this subcommand'),
    delegate: () => command,
  });
  return { ...declared, routing: command.routing };
}
