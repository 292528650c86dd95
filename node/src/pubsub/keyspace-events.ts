/**
 * Turns the effects of a command into keyspace notifications. The command's declaration names its events, and
 * the type of each changed key gives their class.
 */
import type { Notification } from '../kv/declaration/notifications.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Effect, KeyChange } from '../kv/database/changes/effects.ts';
import { knownCommand } from '../kv/execution/registry.ts';
import { ErrorReply } from '../redis/reply.ts';
import type { ValueType } from '../kv/heap/value-type.ts';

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

/**
 * Events that take elements away: `del` follows when none is left. Any other command that deletes a key has
 * `del` alone.
 */
const TAKES_ELEMENTS = /^([lrs]pop|[ls]rem|ltrim|zrem.*|zpop.*|hdel|hexpired)$/;

/**
 * The messages of one command of the log, in order: those that it has published, and its notifications of
 * these classes.
 */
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
  const explain = (events: readonly Notification[]): void => {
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
    else if (effect.kind === 'overflow') changes.clear();
    else if (effect.kind === 'command') {
      const { args, reply } = effect;
      const command = knownCommand(effect.code);
      if (changes.size > 0) explain(command.notifications(args, reply, [...changes.keys()]));
      else if (command.notifiesWithoutChange && !(reply instanceof ErrorReply)) {
        // Only commands about hashes declare this.
        for (const [name, key] of command.notifications(args, reply, args.slice(0, 1)))
          notify('h', name, key);
      }
    } else if (effect.kind === 'streamEvent') notify('t', effect.name, effect.key);
    else if (effect.kind === 'hashEvent')
      notify(GENERIC.has(effect.name) ? 'g' : 'h', effect.name, effect.key);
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
