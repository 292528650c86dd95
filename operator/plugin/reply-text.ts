/** Formats replies as human-readable text, as raw output for pipes, or as JSON. */
import { isUtf8 } from 'node:buffer';
import type { Reply } from './typed-reply.ts';

const ESCAPES: Readonly<Record<string, string>> = {
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '"': '\\"',
  '\\': '\\\\',
};

/** Uses the format of redis-cli. */
export function readable(reply: Reply): string {
  if (reply.type === 'null') return '(nil)';
  if ('items' in reply) {
    const items = reply.items.map(readable);
    if (reply.type !== 'map') return numbered(items, ')') || '(empty array)';
    return (
      numbered(
        pairsOf(items).map(([key, value]) => hanging(`${key} => `, value)),
        '#',
      ) || '(empty hash)'
    );
  }
  const { type, text } = reply;
  if (type === 'string') return `"${escaped(text, /["\\\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu)}"`;
  if (type === 'boolean') return `(${text === 't'})`;
  const printable = escaped(
    text.replaceAll('\r\n', '\n').trimEnd(),
    /(?!\n)[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,
  );
  return type === 'status' || type === 'verbatim' ? printable : `(${type}) ${printable}`;
}

/** The exact bytes, one element per line. */
export function raw(reply: Reply): string {
  if (reply.type === 'null') return '';
  return 'items' in reply ? reply.items.map(raw).join('\n') : reply.text;
}

/** The JSON is built as a string, so that integers keep all 64 bits. */
export function json(reply: Reply): string {
  if (reply.type === 'null') return 'null';
  if ('items' in reply) {
    const items = reply.items.map(json);
    const isObject = reply.type === 'map' && pairsOf(items).every(([key]) => key.startsWith('"'));
    return isObject
      ? `{${pairsOf(items)
          .map((pair) => pair.join(':'))
          .join(',')}}`
      : `[${items.join(',')}]`;
  }
  const { type, text } = reply;
  if (type === 'integer' || (type === 'double' && Number.isFinite(Number(text)))) return text;
  if (type === 'boolean') return String(text === 't');
  const bytes = Buffer.from(text, 'latin1');
  if (type === 'error') return JSON.stringify({ error: bytes.toString() });
  return JSON.stringify(isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') });
}

/** UTF-8 stays readable. The prompt reads the escapes back as the same bytes. */
function escaped(text: string, special: RegExp): string {
  const bytes = Buffer.from(text, 'latin1');
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const escape = (character: string): string =>
    ESCAPES[character] ?? Buffer.from(character, encoding).toString('hex').replaceAll(/../g, '\\x$&');
  const shown = bytes.toString(encoding).replaceAll(special, escape);
  return encoding === 'utf8' ? shown : shown.replaceAll(/\P{ASCII}/gu, escape);
}

function numbered(items: readonly string[], mark: string): string {
  const width = String(items.length).length;
  return items.map((item, index) => hanging(`${String(index + 1).padStart(width)}${mark} `, item)).join('\n');
}

function hanging(head: string, text: string): string {
  return head + text.replaceAll('\n', `\n${' '.repeat(head.length)}`);
}

function pairsOf(items: readonly string[]): [string, string][] {
  return Array.from({ length: items.length / 2 }, (_, index) => [
    items[2 * index] ?? '',
    items[2 * index + 1] ?? '',
  ]);
}
