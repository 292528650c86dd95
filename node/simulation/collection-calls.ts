/** What clients ask of sets, sorted sets and streams: see `naive-collections.ts`. */
import { commandByName } from '../src/kv/commands.ts';
import type { QueuedCommand } from '../src/kv/multi-exec.ts';
import type { Random } from './random.ts';

/** The long one makes a collection large. */
const MEMBERS = ['a', 'b', 'c', 'long'.repeat(17)];

export function drawCollectionRead(random: Random, key: string): QueuedCommand {
  return random.pick([
    call('SMISMEMBER', `s${key}`, ...MEMBERS),
    call('ZRANGE', `z${key}`, '0', '-1'),
    call('XRANGE', `x${key}`, '-', '+'),
  ]);
}

export function drawCollectionWrite(random: Random, key: string, value: string): QueuedCommand {
  const member = random.pick(MEMBERS);
  return random.pick([
    call('SADD', `s${key}`, member),
    call('SREM', `s${key}`, member),
    call('ZADD', `z${key}`, String(random.integer(3, 9)), member),
    call('ZREM', `z${key}`, member),
    call('XADD', `x${key}`, 'MAXLEN', '5', '*', 'f', value + member.repeat(3)),
  ]);
}

function call(name: string, ...args: string[]): QueuedCommand {
  return { code: commandByName(name)?.code ?? 0, args };
}
