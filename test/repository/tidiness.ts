/**
 * Checks what types and linters cannot, such as that imports follow the table and that the core is pure. Each
 * check takes a file's path and text, and returns one message for each fault.
 */
import path from 'node:path';
import { IMPORT_TABLE, type ImportRule, NEVER_SHIPPED, PURE_FOLDERS } from './import-table.ts';

/** Assertions are allowed everywhere. */
const IMPORTED_ANYWHERE = 'node:assert/strict';

/** Files with these names end up holding everything. Name a file after the concept that it implements. */
const DRAWER = /^(?:utils?|helpers?|common|shared|misc|types|index)$/;
const IMPURE =
  /\b(?:async|await|Promise|setTimeout|setInterval|setImmediate|queueMicrotask)\b|\b(?:Date|performance|process|console)\.|\bnew Date\b|\bMath\.random\b/;
/**
 * The last bit of these functions' results depends on the processor, but replicas must agree on every bit.
 */
const APPROXIMATED = /\bMath\.(?:a?(?:sin|cos|tan)|exp|log|pow|cbrt|hypot)\w*/;
const LEFT_OVER = /\b(?:TODO|FIXME|XXX)\b/;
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
    ...faultsOfName(file),
    ...faultsOfPaths(file, text),
  ];
}

/** For documents and configuration files. In source files, oxlint finds unfinished work. */
export function faultsOfText(file: string, text: string): string[] {
  return [
    ...faultsOfLines(file, text, LEFT_OVER, 'is left over: do it, or write down why not'),
    ...faultsOfPaths(file, text),
  ];
}

function faultsOfPaths(file: string, text: string): string[] {
  return faultsOfLines(file, text, MACHINE_PATH, 'holds a path that exists on one machine only');
}

function faultsOfLines(file: string, text: string, pattern: RegExp, fault: string): string[] {
  return text
    .split('\n')
    .flatMap((line, index) => (pattern.test(line) ? [`${file}:${index + 1} ${fault}`] : []));
}

/** V8 never inlines a private accessor: it calls into its runtime for each use. */
function faultsOfAccessors(file: string, code: string): string[] {
  if (!/^node\/(?:src|gateway)\//.test(file)) return [];
  return Array.from(
    code.matchAll(/^ +[gs]et (#\w+)/gm),
    ([, name]) => `${file} has the private accessor ${name}, which is slow: make it a method`,
  );
}

function faultsOfImports(file: string, code: string): string[] {
  return importsOf(file, code).flatMap((imported) => {
    const reason = objectionTo(file, imported);
    return reason === undefined ? [] : [`${file} must not import ${imported.target}. ${reason}`];
  });
}

function objectionTo(file: string, imported: Import): string | undefined {
  const { target } = imported;
  if (target === IMPORTED_ANYWHERE) return undefined;
  if (isTest(file)) {
    const reachesOut =
      isAmong(file, ['node/src/', 'node/lib/']) && isAmong(target, [...NEVER_SHIPPED, 'node/local/']);
    return reachesOut ? 'A test that needs more than its own program belongs in test/.' : undefined;
  }
  if (isTest(target) && !isAmong(file, NEVER_SHIPPED)) return 'Shipped code imports no test code.';
  return IMPORT_TABLE.find((rule) => breaks(rule, file, imported))?.reason;
}

function breaks(rule: ImportRule, file: string, { target, typeOnly }: Import): boolean {
  const { files, exceptFiles = [], only, never = [], allowsTypes = false } = rule;
  if (!isAmong(file, files) || isAmong(file, exceptFiles) || (typeOnly && allowsTypes)) return false;
  return isAmong(target, never) || (only !== undefined && !isAmong(target, [...files, ...only]));
}

function isAmong(target: string, names: readonly string[]): boolean {
  return names.some((name) => (/[/:]$/.test(name) ? target.startsWith(name) : target === name));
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
  if (isTest(file) || !isAmong(file, PURE_FOLDERS)) return [];
  const found =
    IMPURE.exec(withoutStringsAndProperties(code)) ??
    (file.startsWith('node/') ? APPROXIMATED.exec(code) : null);
  return found === null ? [] : [`${file} is in a pure folder and holds "${found[0]}"`];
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
