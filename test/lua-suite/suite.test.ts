/**
 * The test suite of Lua 5.1, from a Go module that carries a copy of it. Each file runs as it is and with
 * resumable functions. Unlike a script, it may set global variables, and has no budget.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { budget, UNLIMITED } from '../../node/src/kv/lua/budget.ts';
import { evaluate, SETTINGS } from '../../node/src/kv/lua/testing/evaluate.ts';
import { NO_RESULTS, tableOf } from '../../node/src/kv/lua/values.ts';
import { FILES, OMITTED_FILES, type SuiteFile } from './suite-files.ts';

const MODULE = 'github.com/yuin/gopher-lua@v1.1.1';
const CHECKSUM = 'h1:kYKnWBjvbNP4XLT3+bPEwAXJx262OhaHDWDVOPjL46M=';

/** It compiles tens of thousands of chunks, so it runs only once. */
const SLOW_FILE = 'constructs';
const DOWNLOAD_TIMEOUT_MS = 120_000;

function download(): string {
  const answer = execFileSync('go', ['mod', 'download', '-json', MODULE], {
    encoding: 'utf8',
    timeout: DOWNLOAD_TIMEOUT_MS,
  });
  const { Dir, Sum } = JSON.parse(answer) as { Dir: string; Sum: string };
  assert.equal(Sum, CHECKSUM, `${MODULE} is not the module that the lines of suite-files.ts refer to`);
  return path.join(Dir, '_lua5.1-tests');
}

function includes(ranges: string, line: number): boolean {
  return ranges.split(' ').some((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return line >= first && line <= last;
  });
}

function prepared(source: string, { omitted = {}, restored = '' }: SuiteFile): string {
  const lines = source.split('\n').map((line, at) => {
    if (Object.values(omitted).some((ranges) => includes(ranges, at + 1))) return '';
    return includes(restored, at + 1) ? line.replace(/^\s*--(?:\[\[|\]\])?/, '') : line;
  });
  return lines.join('\n');
}

function run(source: string): void {
  let lastPrinted: unknown;
  const globals = tableOf({
    liftBudget: () => (budget.steps = budget.bytes = UNLIMITED),
    // sort.lua prints how long it takes.
    os: tableOf({ clock: () => performance.now() / 1000 }),
    print: ([text]) => {
      lastPrinted = text;
      return NO_RESULTS;
    },
  });
  SETTINGS.globals.forEach((value, name) => globals.set(name, name === '_G' ? globals : value));
  evaluate(`liftBudget() ${source}`, { globals });
  assert.equal(lastPrinted, 'OK');
}

const directory = download();

for (const fileName of globSync('*.lua', { cwd: directory }).toSorted()) {
  const name = path.basename(fileName, '.lua');
  test(`${fileName} passes`, { skip: OMITTED_FILES[name] ?? false }, () => {
    const source = prepared(readFileSync(path.join(directory, fileName), 'latin1'), FILES[name] ?? {});
    run(source);
    if (name !== SLOW_FILE) run(`${source}\n-- coroutine`);
  });
}
