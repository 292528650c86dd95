/**
 * Reads the files of both pages: the overview and the console of a cluster. Replicas have the console, too,
 * but the operator never serves it from a replica, whose image could contain other scripts.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const ROOT = path.join(import.meta.dirname, '../../..');
export const FLEET_FOLDER: string = path.join(ROOT, 'operator/console');
export const CONSOLE_FOLDER: string = path.join(ROOT, 'node/console');
const FIRST = 'page.html';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** Pages may load only their own files. */
export const PAGE_HEADERS = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; " +
    "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'Cache-Control': 'no-store',
} as const;

export interface PageFile {
  readonly bytes: Buffer;
  readonly type: string;
}

export interface Page {
  /** A hash of all files, by which an open page notices that it belongs to another release. */
  readonly name: string;
  /** Keyed by file name. The empty name also maps to the page itself. */
  readonly files: ReadonlyMap<string, PageFile>;
}

export const PAGE_NAME_HEADER = 'PaxosKV-Page';
/** The placeholder of the page's name in its HTML. */
const NAME_PLACE = '{page}';

export function readPage(folder: string): Page {
  const names = readdirSync(folder).filter((name) => path.extname(name) in TYPES);
  const texts = names.map((name) => readFileSync(path.join(folder, name), 'utf8'));
  const page = createHash('sha256').update(texts.join('\0')).digest('base64url').slice(0, 22);
  const files = new Map<string, PageFile>();
  for (const [index, name] of names.entries()) {
    const text = texts[index] ?? '';
    const bytes = Buffer.from(name === FIRST ? text.replace(NAME_PLACE, page) : text);
    const file = { bytes, type: TYPES[path.extname(name)] ?? '' };
    files.set(name, file);
    if (name === FIRST) files.set('', file);
  }
  return { name: page, files };
}
