/**
 * Formats a log message as one line: JSON for programs, text for a terminal. A message may quote input from
 * other programs, which must not forge a second line, control a terminal or fill a disk.
 */
import type { Level } from './level.ts';
import { escapeControls, unicodeEscape } from '../control-characters.ts';

export const LOG_FORMATS = ['text', 'json'] as const;

export type LogFormat = (typeof LOG_FORMATS)[number];

/** Undefined fields are omitted. */
export type Fields = Readonly<Record<string, string | number | boolean | undefined>>;

export interface Line {
  /** The Unix time. */
  readonly timeMs: number;
  readonly level: Level;
  /** The name of the event, as words joined by hyphens. It is stable across releases. */
  readonly event: string;
  readonly message: string;
  readonly fields: Fields;
}

/** This is four times the longest message of the program, which is a stack trace. */
const MESSAGE_CHARACTERS_MAX = 8_192;

/** Returns the line without a line break. */
export function lineText({ timeMs, level, event, message, fields }: Line, format: LogFormat): string {
  const time = new Date(timeMs).toISOString();
  const sentence = bounded(message);
  // The text format omits the fields, because the message contains the same information.
  if (format === 'text') return `${time} ${level.padEnd(5)} ${escapeControls(sentence, escapeByte)}`;
  const record = { time, level, event, message: sentence, ...fields };
  // `JSON.stringify` escapes only the control characters below U+0020.
  return escapeControls(JSON.stringify(record));
}

function bounded(message: string): string {
  return message.length <= MESSAGE_CHARACTERS_MAX ? message : `${message.slice(0, MESSAGE_CHARACTERS_MAX)}…`;
}

function escapeByte(character: string): string {
  const code = character.charCodeAt(0);
  return code > 255 ? unicodeEscape(character) : `\\x${code.toString(16).padStart(2, '0')}`;
}
