/**
 * A cluster version is closed once it is released: the current state machine must apply its log exactly as
 * the last release does, or a mixed cluster diverges and a replay changes the data. If this test fails, make
 * the change depend on a version that is not released yet.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { before, describe, test } from 'node:test';
import { COMMANDS } from '../../../node/src/kv/commands/client-commands.ts';
import { VERSION } from '../../../node/src/paxos/cluster-version.ts';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { THOROUGH } from '../../../node/lib/testing/thorough.ts';
import { SCRIPTS } from '../../redis/lua/scripts.arbitrary.ts';
import { unpackDirectory } from '../../released/testing/packed-directory.ts';
import { LAST_RELEASE, recordedPath } from '../../released/testing/recorded.ts';
import { logTailOf, newestSnapshotIn } from '../../released/testing/stored-state.ts';
import { RELEASED_VERSIONS, releasesAt, sourcesMissing, sourcesOf } from '../../testing/releases.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { searchCases } from '../../testing/searches.arbitrary.ts';
import { asUser, growth, isKnown, multi, script, setUser } from './log-commands.ts';
import {
  CALL,
  CHECK,
  familiesAt,
  logCommands,
  type LogFamily,
  numbered,
  PCALL,
  PREPARATION,
} from './logs.arbitrary.ts';
import { COMMAND_CASES } from './rule-cases/commands.ts';
import { LIMIT_CASES } from './rule-cases/limits.ts';
import { LONG_REPLY_CASES } from './rule-cases/long-replies.ts';
import { PAYLOAD_CASES } from './rule-cases/payloads.ts';
import { assertSome, inEachUnit, type RuleCase } from './rule-cases/rule-case.ts';
import { STRING_CASES } from './rule-cases/strings.ts';
import { VERSION_4_CASES } from './rule-cases/version-4.ts';
import { VERSION_5_CASES } from './rule-cases/version-5.ts';
import { VERSION_6_CASES } from './rule-cases/version-6.ts';
import { VERSION_7_CASES } from './rule-cases/version-7.ts';
import { loadSources, type Sources, StateMachines } from './state-machines.ts';

/** The number of random logs for each family and version. */
const RUNS = Number(process.env['PAXOSKV_TEST_RUNS'] ?? (THOROUGH ? 5 : 1));
const SEEDS = await fc.sample(fc.noBias(fc.nat()), { numRuns: RUNS });
const LOG_COMMANDS = 600;
const BATCH_COMMANDS = 5;
/** The logs of these directories have both sides of a switchover and of a split. */
const HANDOVERS = ['standby/primary', 'standby/standby', 'shards/shard-0', 'shards/shard-1'];

let released: Sources;
let present: Sources;

function prepare(machines: StateMachines): void {
  machines.apply(...PREPARATION.filter((command) => isKnown(command, machines.version)));
}

async function runAt(version: number, run: RuleCase['run']): Promise<void> {
  const machines = new StateMachines(released, present, version);
  prepare(machines);
  await run(machines);
  machines.restart();
}

async function replayRecorded(version: number, packed: string): Promise<void> {
  const directory = scratchDirectory();
  unpackDirectory(packed, directory);
  const snapshot = readFileSync(path.join(directory, newestSnapshotIn(directory)));
  new StateMachines(released, present, version).replay(snapshot, await logTailOf(directory));
}

async function randomLog(machines: StateMachines, family: LogFamily, seed: number): Promise<void> {
  machines.apply(...(family.prepare?.([]) ?? []));
  const commands = numbered(
    await fc.sample(fc.noBias(logCommands(family.requests, machines.version)), {
      seed,
      numRuns: LOG_COMMANDS,
    }),
  );
  for (let at = 0; at < commands.length; at += BATCH_COMMANDS) {
    machines.wait(at % 35);
    machines.apply(...commands.slice(at, at + BATCH_COMMANDS));
    if (at % 200 === 0) machines.restart();
    // Random commands leave the keys with other types, and the quota used up.
    if (at % 60 === 0) machines.apply(growth(0), ['FLUSHALL'], ...(family.prepare?.([]) ?? []));
  }
}

function newerNames(machines: StateMachines): void {
  const names = new Set([
    'NONSENSE',
    ...(machines.version < 4 ? ['DELIFEQ'] : []),
    ...COMMANDS.map(({ name }) => name).filter((name) => !isKnown([name], machines.version)),
  ]);
  // A cache that a cluster of the newest version has filled must not leak into this one.
  const newest = new StateMachines(present, present, VERSION);
  for (const name of [...names].flatMap((each) => [each, each.toLowerCase()])) {
    newest.apply(script(PCALL, name, 'a', 'x'), setUser('changing', `+${name}`));
    const callers = [
      script(CALL),
      script(PCALL),
      script(CHECK),
      ['FCALL', 'call', '0'],
      ['FCALL', 'pcall', '0'],
    ];
    const calls = callers.flatMap((caller) => [
      [...caller, name, 'a', 'x'],
      [...caller, name],
    ]);
    const replies = machines.apply(
      ['SET', 'a', 'x'],
      ...calls,
      ...calls.map((call) => asUser('narrow', call)),
      multi(...calls),
    );
    assertSome(replies, /Unknown Redis command/);
    machines.apply(
      ...[`+${name}`, `-${name}`, `(+${name})`, `+${name}|x`].map((rule) => setUser('changing', rule)),
    );
  }
}

async function luaPrograms(machines: StateMachines, seed: number): Promise<void> {
  for (const programs of Object.values(SCRIPTS)) {
    for (const text of await fc.sample(programs, { seed, numRuns: 60 })) machines.apply(script(text));
  }
}

async function randomSearches(machines: StateMachines, seed: number): Promise<void> {
  const kinds = [false, true].flatMap((isJson) => [1, 2].map((dialect) => searchCases(isJson, dialect)));
  const replies: string[] = [];
  const cases = await Array.fromAsync(kinds, (kind) => fc.sample(kind, { seed, numRuns: 3 }));
  for (const { definition, rounds } of cases.flat()) {
    machines.apply(['FLUSHALL'], ['FT.CREATE', 'idx', ...definition]);
    for (const { writes, searches } of rounds) {
      for (const write of writes) machines.apply(write);
      machines.restart();
      for (const search of searches)
        replies.push(
          ...machines.apply(...inEachUnit(['FT.SEARCH', 'idx', ...search, 'WITHSCORES']).slice(1)),
        );
    }
  }
  assertSome(replies, /"d:\d"/);
}

/** Data that was written under the rules of one version is used under those of a later one. */
function upgrade(machines: StateMachines, version: number): void {
  const use = (): void => {
    machines.apply(
      ['APPEND', 'long', 'x'.repeat(100_000)],
      ['COPY', 'long', 'copy', 'REPLACE'],
      ['GET', 'brief'],
    );
    machines.apply(['SET', 'brief', 'x', 'PX', '5']);
    machines.wait(10);
    if (machines.version < 3) return;
    machines.apply(['RPUSH', 'list', 'x'.repeat(100_000)], script('return type(server)'), [
      'FCALL',
      'pcall',
      '0',
      'DIGEST',
      'long',
    ]);
  };
  use();
  machines.agreeOn(version);
  use();
  machines.restart();
  use();
}

function casesAt(version: number): RuleCase[] {
  const cases: RuleCase[] = [
    ...STRING_CASES,
    // These cases are slow, so only the release check repeats them at the older versions.
    ...(THOROUGH || version === RELEASED_VERSIONS.at(-1) ? LIMIT_CASES : []),
    ...PAYLOAD_CASES,
    ...COMMAND_CASES,
    ...VERSION_4_CASES,
    ...VERSION_5_CASES,
    ...VERSION_6_CASES,
    ...VERSION_7_CASES,
    ...LONG_REPLY_CASES,
    { name: 'names that only later versions know', since: 3, run: newerNames },
  ];
  for (const later of RELEASED_VERSIONS.filter((each) => each > version))
    cases.push({
      name: `an upgrade to version ${later}`,
      since: 1,
      run: (machines) => upgrade(machines, later),
    });
  for (const seed of SEEDS) {
    cases.push({
      name: `random Lua programs, seed ${seed}`,
      since: 3,
      run: (machines) => luaPrograms(machines, seed),
    });
    cases.push({
      name: `random searches, seed ${seed}`,
      since: 6,
      run: (machines) => randomSearches(machines, seed),
    });
    for (const [name, family] of Object.entries(familiesAt(version)))
      cases.push({
        name: `random commands on ${name}, seed ${seed}`,
        since: 1,
        run: (machines) => randomLog(machines, family, seed),
      });
  }
  return cases.filter(({ since }) => since <= version);
}

/** Declares the tests of some released versions. Several files share the versions, to run in parallel. */
export function describeSameRules(isSelected: (version: number) => boolean): void {
  describe(`a log is applied as by ${LAST_RELEASE.name}`, { skip: sourcesMissing(LAST_RELEASE) }, () => {
    before(async () => {
      released = await loadSources(sourcesOf(LAST_RELEASE));
      present = await loadSources(path.join(import.meta.dirname, '../../..'));
    });

    for (const version of RELEASED_VERSIONS.filter(isSelected)) {
      describe(`at version ${version}`, () => {
        for (const { name, run } of casesAt(version)) test(name, () => runAt(version, run));
        for (const { name } of version >= 5 ? releasesAt(version) : [])
          for (const kept of HANDOVERS)
            test(`the log of ${name}/${kept}`, () => replayRecorded(version, recordedPath(name, kept)));
      });
    }
  });
}
