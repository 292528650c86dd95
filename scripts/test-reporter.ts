/**
 * The reporter of `npm test`. It prints failures and a summary, and nothing for a test that passes. What a
 * test file writes is shown only if that file fails.
 */
import path from 'node:path';
import type { EventData } from 'node:test';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';
import { isGroup } from './test-groups.ts';

const SLOWEST_FILES_SHOWN = 5;

/** Where an event comes from. `entryFile` is the test file, also if a helper has declared the test. */
interface Origin {
  readonly file?: string | undefined;
  readonly entryFile?: string | undefined;
}

export default async function* summaryReporter(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const report = new Report();
  for await (const event of events) {
    const failure = report.add(event);
    if (failure !== undefined) yield `✖ ${failure}\n`;
  }
  yield report.text();
}

class Report {
  /** The names of the current test and of its parents. The runner reports one test after the other. */
  #names: readonly string[] = [];
  readonly #outputs = new Map<string, string>();
  readonly #failedFiles = new Set<string>();
  readonly #failures: string[] = [];
  readonly #skipReasons = new Map<string, number>();
  readonly #durationsMs = new Map<string, number>();
  /** The runner's own count of tests, passes, failures and so on. */
  readonly #totals: string[] = [];

  /** Returns the name of the test if the event is a failure, so that a long run can show it at once. */
  add({ type, data }: TestEvent): string | undefined {
    if (type === 'test:start') this.#names = [...this.#names.slice(0, data.nesting), data.name];
    else if (type === 'test:stdout' || type === 'test:stderr') this.#addOutput(data, data.message);
    else if (type === 'test:diagnostic' && data.file === undefined) this.#totals.push(data.message);
    else if (type === 'test:diagnostic') this.#addOutput(data, `${data.message}\n`);
    else if (type === 'test:pass' && data.skip !== undefined) this.#addSkip(data.skip);
    else if (type === 'test:complete' && path.resolve(data.name) === data.file)
      this.#durationsMs.set(fileOf(data), data.details.duration_ms);
    else if (type === 'test:fail') return this.#addFailure(data);
    return undefined;
  }

  text(): string {
    const outputs = [...this.#outputs]
      .filter(([file]) => this.#failedFiles.has(file))
      .map(([file, output]) => `\noutput of ${file}:\n${indented(output.trimEnd())}\n`);
    const skips = [...this.#skipReasons].map(([reason, count]) => `${count} skipped: ${reason}`);
    const summary = [...this.#totals, ...skips, ...this.#slowestFiles()].map((line) => `ℹ ${line}`);
    const failures = this.#failures.length === 0 ? [] : ['', '✖ failing tests:', ...this.#failures];
    return [...outputs, ...summary, ...failures, ''].join('\n');
  }

  #addOutput(origin: Origin, text: string): void {
    const file = fileOf(origin);
    this.#outputs.set(file, (this.#outputs.get(file) ?? '') + text);
  }

  #addSkip(skip: string | boolean): void {
    const reason = typeof skip === 'string' ? skip : 'no reason given';
    this.#skipReasons.set(reason, (this.#skipReasons.get(reason) ?? 0) + 1);
  }

  #addFailure(data: EventData.TestFail): string | undefined {
    const { error, duration_ms: durationMs } = data.details;
    this.#failedFiles.add(fileOf(data));
    // The subtest that failed has been reported already.
    if (Reflect.get(error, 'failureType') === 'subtestsFailed') return undefined;
    const name = [...this.#names.slice(0, data.nesting), data.name].join(' › ');
    const [entry, source] = [fileOf(data), fileOf({ file: data.file })];
    const place = entry === source || isGroup(entry) ? `${source}:${data.line}` : entry;
    const heading = `${name} (${place}, ${seconds(durationMs)})`;
    this.#failures.push(`\n✖ ${heading}\n${indented(this.#errorText(data))}`);
    return heading;
  }

  #errorText(data: EventData.TestFail): string {
    const { error } = data.details;
    if (!('exitCode' in error)) return inspect(error.cause ?? error);
    // The process of the file failed outside of any test, so only its output can say why.
    const end: unknown = Reflect.get(error, 'signal') ?? `exit code ${String(error.exitCode)}`;
    const output = this.#outputs.get(fileOf(data)) ?? '';
    this.#outputs.delete(fileOf(data));
    return `The process exited with ${String(end)}.\n${output}`.trimEnd();
  }

  #slowestFiles(): string[] {
    if (this.#durationsMs.size <= SLOWEST_FILES_SHOWN) return [];
    return [...this.#durationsMs]
      .toSorted(([, left], [, right]) => right - left)
      .slice(0, SLOWEST_FILES_SHOWN)
      .map(([file, durationMs]) => `slow: ${seconds(durationMs)} ${file}`);
  }
}

function fileOf({ entryFile, file = '' }: Origin): string {
  return path.relative('.', entryFile ?? file);
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1)} s`;
}

function indented(text: string): string {
  return text.replaceAll(/^(?=.)/gm, '  ');
}
