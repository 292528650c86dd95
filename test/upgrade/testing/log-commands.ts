/**
 * Commands as release 0.2.0 writes them into the log. The layouts are spelled out here and the codes are the
 * recorded ones, so that a change to the encoders under test cannot change the input.
 */
import assert from 'node:assert/strict';
import { recordedCommands } from '../../released/testing/command-list.ts';

/** A command's name and its arguments; one character per byte. */
export type Words = readonly string[];

const COMMANDS = new Map(recordedCommands('0.2.0').map((command) => [command.name, command]));

function commandOf([name = '']: Words): ReturnType<typeof COMMANDS.get> {
  return COMMANDS.get(name) ?? COMMANDS.get(name.toUpperCase());
}

export const isKnown = (words: Words): boolean => commandOf(words) !== undefined;
export const isRead = (words: Words): boolean => commandOf(words)?.access === 'read';

export function codeOf(words: Words): number {
  const command = commandOf(words);
  assert.ok(command !== undefined, `release 0.2.0 has no command ${words[0]}`);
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

export function watching(key: string, revision: number, ...commands: readonly Words[]): Words {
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
