/** `OBJECT` reports how Redis would store a value. PaxosKV does not use Redis's encodings itself. */
import { ErrorReply, type Reply, Status } from '../../../../lib/redis/reply.ts';
import { openHash } from '../../collections/hash.ts';
import { ListElements, listEncoding } from '../../collections/list.ts';
import { openSet } from '../../collections/set.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { integerIn } from '../support/string-values.ts';
import { dispatch, handler, type SubcommandHandler } from '../support/subcommands.ts';

export const OBJECT_COMMANDS: readonly Command[] = [
  command({
    syntax: 'OBJECT subcommand [arg ...]',
    summary: 'Inspect a key',
    difference: 'MULTI queues an unknown subcommand instead of rejecting it',
    group: 'generic',
    code: 44,
    flags: ['readonly'],
    subcommands: [
      {
        syntax: 'ENCODING key',
        summary: 'Return how Redis would store the value',
        difference: 'Computed from the current value, not from how it is stored',
        keys: [keyAt(2, 'RO')],
        tips: ['nondeterministic_output'],
      },
      {
        syntax: 'REFCOUNT key',
        summary: 'Count the references to a value',
        difference: 'Always 1',
        keys: [keyAt(2, 'RO')],
        tips: ['nondeterministic_output'],
      },
      {
        syntax: 'IDLETIME key',
        summary: 'Return the time since the last access',
        difference:
          'Requires an LRU policy or `track-idle-time`, and returns 0 otherwise. Fails under LFU, as in Redis. Returns 0 in transactions and in scripts that may write',
        keys: [keyAt(2, 'RO')],
        tips: ['nondeterministic_output'],
      },
      {
        syntax: 'FREQ key',
        summary: 'Return how often a key is used',
        difference: 'Refused in any transaction, and in a script that may write',
        keys: [keyAt(2, 'RO')],
        tips: ['nondeterministic_output'],
      },
    ],
    run: (keyspace, args, context) => dispatch('OBJECT', SUBCOMMANDS, keyspace, args, context),
  }),
];

const SUBCOMMANDS = new Map([
  ['encoding', inspection(encodingOf)],
  ['refcount', inspection(() => 1)],
  ['idletime', inspection(idleSecondsOf)],
  ['freq', inspection(frequencyOf)],
  ['help', handler(0, 0, () => HELP)],
]);

/** The longest string that Redis allocates together with its object. */
const EMBEDDED_BYTES_MAX = 44;

const SWITCHING_NOTE =
  'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.';
const NO_FREQUENCY = new ErrorReply(
  `ERR An LFU maxmemory policy is not selected, access frequency not tracked. ${SWITCHING_NOTE}`,
);
const NO_IDLE_TIME = new ErrorReply(
  `ERR An LFU maxmemory policy is selected, idle time not tracked. ${SWITCHING_NOTE}`,
);
const FREQUENCY_IS_LOCAL = new ErrorReply(
  'ERR OBJECT FREQ cannot be part of a transaction or of a script that may write, because each replica counts ' +
    'accesses separately: send it as a separate command',
);

const HELP = [
  'OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'ENCODING <key>',
  '    Return the kind of internal representation used in order to store the value',
  '    associated with a <key>.',
  'FREQ <key>',
  '    Return the access frequency index of the <key>. The returned integer is',
  '    proportional to the logarithm of the recent access frequency of the key.',
  'IDLETIME <key>',
  '    Return the idle time of the <key>, that is the approximated number of',
  '    seconds elapsed since the last access to the key.',
  'REFCOUNT <key>',
  '    Return the number of references of the value associated with the specified',
  '    <key>.',
  'HELP',
  '    Prints this help.',
].map((line) => new Status(line));

/** `inspect` computes the reply if the key exists. */
function inspection(inspect: (keyspace: Keyspace, record: KeyRecord) => Reply): SubcommandHandler {
  return handler(1, 1, (keyspace, [, key]) => {
    const record = keyspace.find(key);
    return record === undefined ? null : inspect(keyspace, record);
  });
}

function idleSecondsOf(keyspace: Keyspace, record: KeyRecord): Reply {
  return keyspace.evictionPolicy.endsWith('-lfu') ? NO_IDLE_TIME : (keyspace.usageOf(record) ?? 0);
}

function frequencyOf(keyspace: Keyspace, record: KeyRecord): Reply {
  if (!keyspace.evictionPolicy.endsWith('-lfu')) return NO_FREQUENCY;
  return keyspace.usageOf(record) ?? FREQUENCY_IS_LOCAL;
}

function encodingOf(keyspace: Keyspace, record: KeyRecord): Reply {
  if (record.type === 'list')
    return listEncoding(new ListElements(keyspace, record.key), keyspace.collections.meter);
  if (record.type === 'zset') return new SortedSet(keyspace, record.key).isPacked ? 'listpack' : 'skiplist';
  if (record.type === 'hash') return openHash(keyspace, record.key).encoding;
  if (record.type === 'set') return openSet(keyspace, record.key).encoding;
  if (record.type === 'json' || record.type === 'bloom') return 'raw';
  if (integerIn(record) !== undefined) return 'int';
  return record.valueBytes <= EMBEDDED_BYTES_MAX ? 'embstr' : 'raw';
}
