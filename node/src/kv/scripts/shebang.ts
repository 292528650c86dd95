/** The first line of a script, `#!lua flags=no-writes`, or of a library, `#!lua name=mine`. */
import { quotable } from '../error-replies.ts';
import { splitInlineCommand } from '../../../lib/redis/inline-command.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';

/**
 * In the order of `FUNCTION LIST`. The last three flags concern Redis's replicas and slots, and have no
 * effect.
 */
export const SCRIPT_FLAGS = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
] as const;

export type ScriptFlag = (typeof SCRIPT_FLAGS)[number];

/** The valid names of libraries and functions. */
export const NAME_PATTERN = /^\w+$/;
export const INVALID_NAME =
  'ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';

export function flagNamed(name: string): ScriptFlag | undefined {
  return SCRIPT_FLAGS.find((flag) => flag === name);
}

/** Returns the Lua code of a text with a valid shebang or none. Line numbers are preserved. */
export function withoutShebang(text: string): string {
  return text.startsWith('#!') ? text.slice(text.indexOf('\n')) : text;
}

/** Undefined for a script without a shebang. */
export function parseScriptFlags(text: string): ScriptFlag[] | undefined | ErrorReply {
  if (!text.startsWith('#!')) return undefined;
  const [engine, ...options] = firstLineWords(text);
  if (engine === undefined) return new ErrorReply('ERR Invalid script shebang');
  if (engine !== '#!lua')
    return new ErrorReply(`ERR Unexpected engine in script shebang: ${quotable(engine)}`);
  const flags = new Set<ScriptFlag>();
  for (const option of options) {
    if (!option.startsWith('flags='))
      return new ErrorReply(`ERR Unknown lua shebang option: ${quotable(option)}`);
    if (option === 'flags=') continue;
    for (const name of option.slice('flags='.length).split(',')) {
      const flag = flagNamed(name);
      if (flag === undefined)
        return new ErrorReply(`ERR Unexpected flag in script shebang: ${quotable(name)}`);
      flags.add(flag);
    }
  }
  return [...flags];
}

export function parseLibraryName(text: string): string | ErrorReply {
  if (!text.startsWith('#!')) return new ErrorReply('ERR Missing library metadata');
  const [engine, ...options] = firstLineWords(text);
  if (engine === undefined) return new ErrorReply('ERR Invalid library metadata');
  let name: string | undefined;
  for (const option of options) {
    if (!/^name=/i.test(option))
      return new ErrorReply(`ERR Invalid metadata value given: ${quotable(option)}`);
    if (name !== undefined)
      return new ErrorReply('ERR Invalid metadata value, name argument was given multiple times');
    name = option.slice('name='.length);
  }
  if (name === undefined) return new ErrorReply('ERR Library name was not given');
  if (!NAME_PATTERN.test(name)) return new ErrorReply(INVALID_NAME);
  return engine.toLowerCase() === '#!lua'
    ? name
    : new ErrorReply(`ERR Engine '${quotable(engine.slice(2))}' not found`);
}

/** Returns no words if the line or one of its quotes is unterminated. */
function firstLineWords(text: string): string[] {
  return splitInlineCommand(text.slice(0, text.indexOf('\n') + 1)) ?? [];
}
