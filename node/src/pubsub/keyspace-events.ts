/**
 * Keyspace notifications, by Redis's names. They follow from a command and the keys that it has changed, so commands need not know of them: by
 * default the event has the command's name, and the class of the key's type. The tables here have the exceptions.
 */
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Effect, ExecutedCommand, KeyChange } from '../kv/keyspace/effects.ts';
import { ErrorReply } from '../redis/reply.ts';
import type { ValueType } from '../kv/heap/value-type.ts';

type KeyEvent = readonly [name: string, key: string];

const CLASS_OF_TYPE: Readonly<Record<ValueType, string>> = {
  string: '$',
  list: 'l',
  set: 's',
  hash: 'h',
  zset: 'z',
  stream: 't',
};
const GENERIC: ReadonlySet<string> = new Set(
  'del expire persist rename_from rename_to copy_to restore'.split(' '),
);

/** By event: commands with another name. */
const COMMANDS_OF_EVENT: Readonly<Record<string, string>> = {
  set: 'SETNX SETEX PSETEX GETSET MSET MSETNX BITOP kv.put',
  incrby: 'INCR DECR DECRBY',
  setbit: 'BITFIELD',
  pfadd: 'PFMERGE',
  expire: 'PEXPIRE EXPIREAT PEXPIREAT',
  copy_to: 'COPY',
  hset: 'HMSET HSETNX',
  lpush: 'LPUSHX',
  rpush: 'RPUSHX',
  lpop: 'BLPOP',
  rpop: 'BRPOP',
  sortstore: 'SORT',
  zadd: 'GEOADD',
  zincr: 'ZINCRBY',
  zpopmin: 'BZPOPMIN',
  zpopmax: 'BZPOPMAX',
  georadiusstore: 'GEORADIUS GEORADIUSBYMEMBER',
};
const EVENT_OF_COMMAND = new Map(
  Object.entries(COMMANDS_OF_EVENT).flatMap(([event, names]) =>
    names.split(' ').map((name) => [name, event] as const),
  ),
);

/** Events that take elements away: `del` follows when none is left. Any other command that deletes a key has `del` alone. */
const TAKES_ELEMENTS = /^([lrs]pop|[ls]rem|ltrim|zrem.*|zpop.*|hdel|hexpired)$/;
/** Programs count on their event also when a field gets the value that it had. */
const SETS_FIELDS = /^H(M?SET|INCRBY(FLOAT)?)$/;
/** They change a key without an event, or name their events themselves. */
const SILENT: ReadonlySet<string> = new Set([
  'PFDEBUG',
  'XREADGROUP',
  'XACK',
  'XCLAIM',
  'XAUTOCLAIM',
  'XADD',
  // An `XREADGROUP` that finds nothing still changes its consumer.
  'kv.wait.begin',
  'kv.wait.take',
]);

/** The messages of one command of the log, in order: those that it has published, and its notifications of these classes. */
export function messagesOf(effects: readonly Effect[], classes: string): ChannelMessage[] {
  const messages: ChannelMessage[] = [];
  const changes = new Map<string, KeyChange>();
  const notify = (eventClass: string, name: string, key: string): void => {
    if (!classes.includes(eventClass)) return;
    if (classes.includes('K'))
      messages.push({ isSharded: false, channel: `__keyspace@0__:${key}`, payload: name });
    if (classes.includes('E'))
      messages.push({ isSharded: false, channel: `__keyevent@0__:${name}`, payload: key });
  };
  const explain = (events: readonly KeyEvent[]): void => {
    for (const [name, key] of events) {
      const change = changes.get(key);
      if (change === undefined) continue;
      const isDeleted = change.kind === 'removed' && name !== 'rename_from';
      if (!isDeleted || TAKES_ELEMENTS.test(name))
        notify(GENERIC.has(name) ? 'g' : CLASS_OF_TYPE[change.type], name, key);
      if (isDeleted && changes.delete(key)) notify('g', 'del', key);
    }
    changes.clear();
  };
  for (const effect of effects) {
    if (effect.kind === 'message') messages.push(effect.message);
    else if (classes === '' || effect.kind === 'cleared') continue;
    else if (effect.kind === 'command') {
      if (changes.size > 0) explain(eventsOf(effect, [...changes.keys()]));
      else if (SETS_FIELDS.test(effect.command.name) && !(effect.reply instanceof ErrorReply))
        notify('h', nameOf(effect), effect.args[0] as string);
    } else if (effect.kind === 'streamEvent') notify('t', effect.name, effect.key);
    else if (effect.kind === 'expired') notify('x', 'expired', effect.key);
    else if (effect.kind === 'fieldsExpired') {
      notify('h', 'hexpired', effect.key);
      notify('g', 'del', effect.key);
    } else {
      if (effect.kind === 'created') notify('n', 'new', effect.key);
      changes.set(effect.key, effect);
    }
  }
  // Without a command only fields of hashes change, at their deadlines.
  explain(Array.from(changes.keys(), (key) => ['hexpired', key]));
  return messages;
}

/** Those of keys that have not changed are left out later. */
function eventsOf(executed: ExecutedCommand, keys: readonly string[]): KeyEvent[] {
  const { command, args } = executed;
  const [source = '', target = ''] = args;
  switch (command.name) {
    case 'RENAME':
    case 'RENAMENX':
      return [
        ['rename_from', source],
        ['rename_to', target],
      ];
    case 'SMOVE':
      return [
        ['srem', source],
        ['sadd', target],
      ];
    case 'RPOPLPUSH':
    case 'BRPOPLPUSH':
      return [
        ['lpush', target],
        ['rpop', source],
      ];
    case 'LMOVE':
    case 'BLMOVE':
      return [
        [`${lower(args[3])[0]}push`, target],
        [`${lower(args[2])[0]}pop`, source],
      ];
    default: {
      if (SILENT.has(command.name)) return [];
      const name = nameOf(executed);
      const events = keys.map((key): KeyEvent => [name, key]);
      return setsDeadline(executed) ? [...events, ['expire', source]] : events;
    }
  }
}

function nameOf({ command: { name }, args, reply }: ExecutedCommand): string {
  if (name.endsWith('MPOP')) {
    const countAt = name.startsWith('B') ? 1 : 0;
    const end = lower(args[countAt + Number(args[countAt]) + 1]);
    return name.includes('Z') ? `zpop${end}` : `${end[0]}pop`;
  }
  // A deadline in the past deletes a field, for which the reply has a 2.
  if (/^HP?EXPIRE/.test(name)) return Array.isArray(reply) && reply.includes(2) ? 'hdel' : 'hexpire';
  if (name === 'XGROUP') return `xgroup-${lower(args[0])}`;
  if (name === 'GETEX') return lower(args[1]) === 'persist' ? 'persist' : 'expire';
  if (name === 'ZADD') {
    const afterOptions = args.find((arg, index) => index > 0 && !/^(nx|xx|gt|lt|ch)$/i.test(arg));
    return lower(afterOptions) === 'incr' ? 'zincr' : 'zadd';
  }
  return EVENT_OF_COMMAND.get(name) ?? lower(name);
}

function setsDeadline({ command: { name }, args }: ExecutedCommand): boolean {
  if (name === 'SET') return args.slice(2).some((option) => /^[ep]x(at)?$/i.test(option));
  return name === 'SETEX' || name === 'PSETEX' || (name === 'kv.put' && args[4] !== '');
}

function lower(word: string | undefined): string {
  return word?.toLowerCase() ?? '';
}
