/**
 * Commands as the releases write them into the log. The layouts are spelled out here and the codes are the
 * recorded ones, so that a change to the encoders under test cannot change the input.
 */
import assert from 'node:assert/strict';
import { recordedCommands } from '../../released/testing/command-list.ts';
import { RELEASES } from '../../testing/releases.ts';

/** A command's name and its arguments; one character per byte. */
export type Words = readonly string[];

/** `since` is the first cluster version of the oldest release that has the command. */
const COMMANDS = new Map(
  RELEASES.flatMap(({ name }, index) => {
    const since = (RELEASES[index - 1]?.version ?? 0) + 1;
    return recordedCommands(name).map((command) => [command.name, { ...command, since }] as const);
  }).toReversed(),
);

/** With `WITHCURSOR`, an aggregation is a write with a code of its own. */
const AGGREGATE_IN_LOG = { name: 'FT.AGGREGATE', code: 747, access: 'write', since: 7 };

function commandOf(words: Words): ReturnType<typeof COMMANDS.get> {
  const [name = ''] = words;
  if (name === AGGREGATE_IN_LOG.name && words.includes('WITHCURSOR')) return AGGREGATE_IN_LOG;
  return COMMANDS.get(name) ?? COMMANDS.get(name.toUpperCase());
}

export const isKnown = (words: Words, version: number): boolean =>
  (commandOf(words)?.since ?? Infinity) <= version;
export const isRead = (words: Words): boolean => commandOf(words)?.access === 'read';

export function codeOf(words: Words): number {
  const command = commandOf(words);
  assert.ok(command !== undefined, `no release has the command ${words[0]}`);
  return command.code;
}

const coded = (words: Words): Words => [String(codeOf(words)), ...words.slice(1)];
const counted = (words: Words): Words => [String(codeOf(words)), String(words.length - 1), ...words.slice(1)];

export const multi = (...commands: readonly Words[]): Words => [
  'kv.exec',
  '0',
  '0',
  ...commands.flatMap(counted),
];

export function watching(
  key: string,
  revision: number | `${number}@${number}`,
  ...commands: readonly Words[]
): Words {
  return ['kv.exec', '1', '1', key, String(revision), ...commands.flatMap(counted)];
}

/** The transaction of the HTTP API, with one condition: the key exists. */
export function txn(key: string, success: readonly Words[], failure: readonly Words[]): Words {
  return [
    'kv.txn',
    '1',
    key,
    'exists',
    '',
    String(success.length),
    ...[...success, ...failure].flatMap(counted),
  ];
}

export const SESSION = '0123456789abcdef';

export function once(sequence: number, command: Words): Words {
  return ['kv.once', SESSION, String(sequence), `fingerprint of ${command[0]}`, ...coded(command)];
}

/** For a user without a password. */
export function asUser(user: string, command: Words): Words {
  return [isRead(command) ? 'kv.as.read' : 'kv.as', user, '-', ...coded(command)];
}

export function inDatabase(database: number, command: Words): Words {
  return [isRead(command) ? 'kv.in.read' : 'kv.in', String(database), ...coded(command)];
}

/** A transaction in the packed encoding. Each number has 7 bits per byte, the lowest first. */
export function packedMulti(...commands: readonly Words[]): Words {
  const packed = commands.flatMap((words) => [
    varint(codeOf(words)),
    varint(words.length - 1),
    ...words.slice(1).map((word) => varint(word.length) + word),
  ]);
  return ['kv.exec', '0', '0', '0', '3', String(packed.length), String(commands.length), packed.join('')];
}

function varint(number: number): string {
  return number < 128
    ? String.fromCharCode(number)
    : String.fromCharCode(128 + (number % 128)) + varint(number >> 7);
}

function littleEndian(number: number, length: number): string {
  const bytes = Buffer.alloc(length);
  bytes.writeUIntLE(number, 0, length);
  return bytes.toString('latin1');
}

/** The commands that carry a request through the log in two pieces. */
export function upload(id: string, command: Words): [begin: Words, first: Words, second: Words, run: Words] {
  const bytes = command
    .slice(1)
    .map((word) => littleEndian(word.length, 4) + word)
    .join('');
  const half = bytes.length >> 1;
  return [
    ['kv.upload.begin', id, String(bytes.length), String(bytes.length)],
    ['kv.upload.piece', id, '0', bytes.slice(0, half)],
    ['kv.upload.piece', id, String(half), bytes.slice(half)],
    ['kv.upload.run', id, String(codeOf(command))],
  ];
}

/** Offers keys for eviction. A key is named by its database and its creation sequence number. */
export function evictionCandidates(revision: number, keys: readonly (readonly [number, number])[]): Words {
  const encoded = keys.map(([database, sequence]) => littleEndian(database, 2) + littleEndian(sequence, 6));
  return ['kv.evict', String(revision), encoded.join('')];
}

export const configure = (settings: string): Words => ['kv.config.set', 'SET', ...settings.split(' ')];

/** Splits a list of commands that are separated by commas. */
export const commandsIn = (text: string): Words[] => text.split(/,\s+/).map((line) => line.split(' '));

export const beginWait = (client: string, command: Words): Words => [
  'kv.wait.begin',
  '7',
  client,
  '0',
  ...coded(command),
];

export const script = (text: string, ...args: Words): Words => ['EVAL', text, '0', ...args];

export const setUser = (name: string, rules: string): Words => [
  'kv.acl.setuser',
  'SETUSER',
  name,
  ...rules.split(' '),
];

export const growth = (quotaBytes: number, isDiskFull = false): Words => [
  'kv.growth',
  String(quotaBytes),
  isDiskFull ? '1' : '0',
];
