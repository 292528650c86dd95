/**
 * Which parts of the Lua 5.1 test suite run, and why the rest does not. Line numbers are written as `3 7-9`.
 */

export interface SuiteFile {
  /** The omitted lines, keyed by reason. */
  readonly omitted?: Readonly<Record<string, string>>;
  /**
   * Lines of the original that this copy of the suite has turned into comments, or that open and close one.
   */
  readonly restored?: string;
}

const DEBUG = 'the sandbox has no `debug`';
const SYSTEM = 'the sandbox has no `io` and `os`';
const MODULES = 'the sandbox has no `require`';
const INTERNALS = 'needs the test library of the implementation in C';
const COLLECTOR = 'scripts cannot observe the garbage collector';

export const FILES: Readonly<Record<string, SuiteFile>> = {
  attrib: { omitted: { [MODULES]: '1-234' }, restored: '331-337' },
  big: {
    omitted: {
      'the budget of memory ends a script before a string overflows': '3-12',
      [INTERNALS]: '16 268 338 371 377',
      'yields to all.lua': '360-362',
    },
  },
  calls: {
    omitted: {
      [DEBUG]: '241',
      'there is no bytecode, which Redis does not load either': '243-246 272-286',
      '`load` reads all pieces before it parses': '248-250',
    },
    restored: '252-253',
  },
  closure: { omitted: { [DEBUG]: '277-278 419-422', [COLLECTOR]: '27-30 334' }, restored: '2 41 317 336' },
  constructs: { omitted: { [DEBUG]: '189' } },
  errors: { omitted: { [DEBUG]: '142-167', [SYSTEM]: '111' } },
  events: { omitted: { [DEBUG]: '331-357' }, restored: '301 328' },
  literals: { omitted: { [DEBUG]: '101-119', [SYSTEM]: '161-173' } },
  locals: {},
  math: {
    omitted: {
      [SYSTEM]: '126-144',
      [INTERNALS]: '164-165',
      'fails in Redis, too: numbers in other bases are unsigned': '47-48 52',
    },
  },
  nextvar: {},
  pm: {
    omitted: { 'added by this copy, and not valid in Lua 5.1': '87-91' },
    restored: '70 107 110 263-279',
  },
  sort: { restored: '61-62' },
  strings: { omitted: { [SYSTEM]: '144-169' }, restored: '102-105 124' },
  vararg: { restored: '36 44' },
};

export const OMITTED_FILES: Readonly<Record<string, string>> = {
  all: 'only runs the other files',
  api: INTERNALS,
  checktable: INTERNALS,
  code: INTERNALS,
  db: DEBUG,
  files: SYSTEM,
  gc: COLLECTOR,
  main: SYSTEM,
  verybig: SYSTEM,
};
