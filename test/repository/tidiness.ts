/**
 * Checks what types and linters cannot: that imports follow the table, that the core is pure, and that
 * functions stay small. Each check takes a file's path and text, and returns one message for each fault.
 */
import path from 'node:path';
import { IMPORT_TABLE, IMPORTED_ANYWHERE, NEVER_SHIPPED, PURE_FOLDERS } from './import-table.ts';

/** A function should fit on a screen. */
const FUNCTION_LINES_MAX = 70;

/** The width at which the formatter wraps code. */
const COLUMNS_MAX = 110;

/** Files with these names end up holding everything. Name a file after the concept that it implements. */
const DRAWER = /^(?:utils?|helpers?|common|shared|misc|types|index)$/;
const IMPURE =
  /\b(?:async|await|Promise|setTimeout|setInterval|setImmediate|queueMicrotask)\b|\b(?:Date|performance|process|console)\.|\bnew Date\b|\bMath\.random\b/;
/**
 * The last bit of these functions' results depends on the processor, but replicas must agree on every bit.
 */
const APPROXIMATED = /\bMath\.(?:a?(?:sin|cos|tan)|exp|log|pow|cbrt|hypot)\w*/;
/** Written so that this file does not contain the words itself. */
const LEFT_OVER = /\b(?:TO[D]O|FIX[M]E|XX[X])\b/;
const MACHINE_PATH = /(?<![\w.])\/(?:work|root)\//;

const IMPORT =
  /^(?:import|export)\s+(type\s)?[^'";]*?\bfrom\s+'([^']+)'|^import\s+'([^']+)'|\bimport\('([^']+)'\)/gm;

interface Import {
  /** A path from the root of the repository, or the name of a package. */
  readonly target: string;
  readonly typeOnly: boolean;
}

/** `file` is a path from the root of the repository, with forward slashes. */
export function faultsOfSource(file: string, text: string): string[] {
  const code = withoutComments(text);
  return [
    ...faultsOfImports(file, code),
    ...faultsOfPurity(file, code),
    ...faultsOfAccessors(file, code),
    ...faultsOfSize(file, text),
    ...faultsOfComments(file, text),
    ...faultsOfName(file),
    ...faultsOfText(file, text),
  ];
}

/** Faults that a file of any kind can have. */
export function faultsOfText(file: string, text: string): string[] {
  const faults: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const where = `${file}:${index + 1}`;
    if (LEFT_OVER.test(line)) faults.push(`${where} is left over: do it, or write down why not`);
    if (MACHINE_PATH.test(line)) faults.push(`${where} holds a path that exists on one machine only`);
  }
  return faults;
}

/** V8 never inlines a private accessor: it calls into its runtime for each use. */
function faultsOfAccessors(file: string, code: string): string[] {
  if (!/^node\/(?:src|gateway)\//.test(file)) return [];
  return Array.from(
    code.matchAll(/^ +[gs]et (#\w+)/gm),
    ([, name]) => `${file} has the private accessor ${name}, which is slow: make it a method`,
  );
}

/** Matches a comment line and captures its text, unless the text is indented like a diagram or an example. */
const PROSE_COMMENT = /^\s*(?:\/\/|\/\*\*?|\*) {1,4}(\S.*?)(?: \*\/)?$/;
const DIRECTIVE = /^(?:oxlint-|oxfmt-|@ts-)/;

/** The formatter does not wrap comments. Diagrams, directives and single long words cannot be wrapped. */
function faultsOfComments(file: string, text: string): string[] {
  return text.split('\n').flatMap((line, index) => {
    if (line.length <= COLUMNS_MAX) return [];
    const prose = PROSE_COMMENT.exec(line)?.[1];
    if (prose === undefined || DIRECTIVE.test(prose) || !prose.includes(' ')) return [];
    return [`${file}:${index + 1} has ${line.length} columns: wrap it at ${COLUMNS_MAX}`];
  });
}

function faultsOfImports(file: string, code: string): string[] {
  const faults: string[] = [];
  const row = rowOf(path.posix.dirname(file));
  if (row === undefined) return [`${file}: its folder is not in the table of imports`];
  const allowed = IMPORT_TABLE[row] ?? [];
  for (const imported of importsOf(file, code)) {
    if (isTest(file)) {
      const shipped = /^node\/(?:src|lib)(?=\/)/.exec(file)?.[0];
      if (shipped !== undefined && NEVER_SHIPPED.some((folder) => imported.target.startsWith(folder))) {
        faults.push(`${file}: a test in ${shipped} must not import ${imported.target}`);
      }
    } else if (isTest(imported.target) && !allowed.includes(imported.target)) {
      faults.push(`${file}: only a test may import ${imported.target}`);
    } else if (!isAllowed(imported, row, allowed)) {
      faults.push(`${file}: ${row} must not import ${imported.target}${typeHint(imported, row, allowed)}`);
    }
  }
  return faults;
}

function isAllowed({ target, typeOnly }: Import, row: string, allowed: readonly string[]): boolean {
  if (target === IMPORTED_ANYWHERE || rowOf(path.posix.dirname(target)) === row) return true;
  return allowed.some((entry) => {
    const name = entry.replace(/^type /, '');
    if (name !== entry && !typeOnly) return false;
    return /[/:]$/.test(name) ? target.startsWith(name) : target === name;
  });
}

function typeHint(imported: Import, row: string, allowed: readonly string[]): string {
  return isAllowed({ ...imported, typeOnly: true }, row, allowed) ? ' (`import type` is allowed)' : '';
}

/**
 * A folder uses its own row or that of its nearest parent. The rows of composition roots are not inherited.
 */
function rowOf(folder: string): string | undefined {
  if (folder in IMPORT_TABLE) return folder;
  const parent = path.posix.dirname(folder);
  return ['.', 'node/src', 'node/lib', 'operator/src'].includes(parent) ? undefined : rowOf(parent);
}

function importsOf(file: string, code: string): Import[] {
  return [...code.matchAll(IMPORT)].map(([, type, from, bare, dynamic]) => {
    const specifier = from ?? bare ?? dynamic ?? '';
    const target = specifier.startsWith('.')
      ? path.posix.join(path.posix.dirname(file), specifier)
      : specifier;
    return { target, typeOnly: type !== undefined };
  });
}

function faultsOfPurity(file: string, code: string): string[] {
  if (isTest(file) || !PURE_FOLDERS.some((folder) => file.startsWith(`${folder}/`))) return [];
  const found =
    IMPURE.exec(withoutStringsAndProperties(code)) ??
    (file.startsWith('node/') ? APPROXIMATED.exec(code) : null);
  return found === null ? [] : [`${file} is in a pure folder and holds "${found[0]}"`];
}

function faultsOfSize(file: string, text: string): string[] {
  const lines = text.trimEnd().split('\n');
  if (isTest(file)) return [];
  const faults: string[] = [];
  for (const [start, line] of lines.entries()) {
    // The formatter puts a block's end at the indentation of its beginning.
    const indentation = /^( *)\S.*(?:\)|\): .+|=>) \{$|^( *)\): .+ \{$/
      .exec(line)
      ?.slice(1)
      .find((each) => each !== undefined);
    if (indentation === undefined) continue;
    const length = lines.slice(start).findIndex((each) => each.startsWith(`${indentation}}`)) + 1;
    if (length > FUNCTION_LINES_MAX) {
      faults.push(
        `${file}:${start + 1} begins a function of ${length} lines, more than ${FUNCTION_LINES_MAX}`,
      );
    }
  }
  return faults;
}

function faultsOfName(file: string): string[] {
  const name = path.posix.basename(file).replace(/\..*/, '');
  return DRAWER.test(name) ? [`${file} is a drawer: name what it holds`] : [];
}

/** Tests and their support files: contract suites, value generators and fakes. */
function isTest(file: string): boolean {
  return (
    /\.(?:test|contract|arbitrary)\.ts$/.test(file) || /\/(?:testing|redis-suite|client-suites)\//.test(file)
  );
}

/**
 * Matches strings, templates and comments, whichever begins first, so that delimiters inside them are
 * ignored.
 */
const STRING_OR_COMMENT =
  /('(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\[\s\S])*`)|\/\*[\s\S]*?\*\/|\/\/.*/g;

function withoutComments(text: string): string {
  return text.replaceAll(STRING_OR_COMMENT, (_, string: string | undefined) => string ?? '');
}

/** Words in strings and property names are not uses of a forbidden feature. */
function withoutStringsAndProperties(code: string): string {
  return code.replaceAll(STRING_OR_COMMENT, "''").replaceAll(/(?<!\.)\.(?!random\b)[\w#]+/g, '.');
}
