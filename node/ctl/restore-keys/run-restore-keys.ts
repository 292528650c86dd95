/** Runs `paxosctl restore-keys`: compares the past keys with the cluster, and then shows or restores them. */
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import type { SourceValue } from '../../lib/redis/rdb/encoder/source-value.ts';
import type { Invocation } from '../cli/command.ts';
import { ImportSessions } from '../import/import-sessions.ts';
import { importIndex } from '../import/index-importer.ts';
import { omissionPolicy } from '../records/incomplete-copy.ts';
import { ALLOW_INCOMPLETE_SEARCH, incompleteSearch } from '../search/incomplete-search.ts';
import { SeedProgress } from '../seeding/seed-progress.ts';
import { compare } from './comparison.ts';
import { countsText } from './counts.ts';
import type { Findings } from './findings.ts';
import { KeyWriter } from './key-writer.ts';
import { liveShards } from './live-shards.ts';
import { pastSources } from './past-sources.ts';
import { previewFields, previewText, repetitionNote } from './preview.ts';
import { Receipts } from './receipts.ts';
import { missingChoiceOf, refusalOf } from './refusals.ts';
import type { RestoreRequest } from './request.ts';
import { roomsOf } from './rooms.ts';
import { type PastKey, SelectedKeys } from './selected-keys.ts';
import { TargetSettings } from './target-settings.ts';

/**
 * The order in which keys are written. Strings come first, so that a counter that has started again stops the
 * restore before any job is mixed with another. The second pass has the types whose elements often name other
 * keys, and begins when the first has finished in all shards.
 */
const PASSES: readonly (readonly (readonly SourceValue['type'][])[])[] = [
  [['string'], ['json', 'bloom', 'hash', 'set']],
  [['list', 'zset', 'stream']],
];

interface Restore {
  readonly request: RestoreRequest;
  readonly keys: SelectedKeys;
  readonly sessions: ImportSessions;
  readonly receipts: Receipts;
  readonly bar: SeedProgress;
  readonly invocation: Invocation;
}

/** Throws `InvalidInput` and `CommandFailure`. */
export async function runRestoreKeys(request: RestoreRequest, invocation: Invocation): Promise<void> {
  const { output, signal } = invocation;
  const bar = new SeedProgress(output, 'Restoring keys:');
  const warnings = new Set<string>();
  const warn = (message: string): void => {
    if (!warnings.has(message)) bar.warn(message);
    warnings.add(message);
  };
  const progress = (text: string): void => bar.show(undefined, text);
  const findSources = pastSources(request, invocation, { warn, progress });
  const live = await liveShards(invocation);
  const sessions = await ImportSessions.open(invocation);
  try {
    const settings = new TargetSettings(sessions.home, warn);
    // A wrong password or database should be reported before the long replay.
    await settings.load(request.toDatabase ?? request.database ?? 0);
    const keys = new SelectedKeys(await findSources(live), request, signal);
    const receipts = new Receipts(sessions, request.receiptName);
    const findings = await compare({ request, keys, receipts, live, settings, progress });
    bar.end();
    const rooms = roomsOf(findings, settings.byDatabase);
    if (!request.writes) output.result(previewFields(findings, rooms), previewText(request, findings, rooms));
    const missing = missingChoiceOf(request, findings);
    const refusal =
      refusalOf(request, findings, settings.byDatabase) ?? (request.writes ? missing : undefined);
    if (refusal !== undefined) throw refusal;
    for (const database of findings.bytesByDatabase.keys())
      if (settings.byDatabase.get(database)?.eviction !== undefined)
        warn(`database ${database} may evict the receipt, and a repeated run would then restore keys again`);
    if (request.writes)
      return await restore({ request, keys, sessions, receipts, bar, invocation }, findings);
    if (missing !== undefined) warn(`${missing.message}. To restore the keys, ${missing.hint}`);
    if (!output.json) output.print('Nothing was changed. Add --yes to restore the keys.\n');
  } finally {
    bar.end();
    await sessions.close([]);
  }
}

async function restore(context: Restore, findings: Findings): Promise<void> {
  const { request, keys, sessions, receipts, bar, invocation } = context;
  const { line, signal, output } = invocation;
  let written = 0;
  const onProgress = (elements: number): void => {
    written += elements;
    bar.show(
      Math.min(1, written / Math.max(1, findings.elements)),
      `${written} of ${findings.elements} elements`,
    );
  };
  // A queue may have received its first new job since the comparison.
  const mustBeAbsent = (key: PastKey): boolean => findings.queues.isCounter(key);
  const warn = omissionPolicy(invocation, (message) => bar.warn(message));
  const writer = new KeyWriter({
    sessions,
    receipts,
    policy: request,
    mustBeAbsent,
    signal,
    warn,
    onProgress,
  });
  const present = new Set(findings.groups.map(({ type }) => type));
  try {
    for (const pass of PASSES) {
      const steps = pass.filter((types) => types.some((type) => present.has(type)));
      for await (const shard of steps.length > 0 ? keys.shards() : [])
        for (const types of steps)
          for await (const batch of shard.batches(
            (key) => types.includes(key.value.type) && keys.isSelected(key),
          ))
            await writer.write(batch);
    }
    const problems = await restoreIndexes(context, findings);
    await receipts.expire();
    if (problems.length > 0 && !line.has(ALLOW_INCOMPLETE_SEARCH.name))
      throw incompleteSearch('the keys are restored, but search is incomplete', problems);
    for (const problem of problems) bar.warn(problem);
  } catch (error) {
    throw error instanceof CommandFailure ? partialFailure(error, countsText(writer.counts)) : error;
  } finally {
    await writer.close();
  }
  bar.end();
  const { counts } = writer;
  if (present.size === 0) output.warn('no key is selected: check --match, --except and --database');
  output.result({ preview: false, ...counts }, countsText(counts));
  if (counts.alreadyRestored > 0) output.note(repetitionNote(counts.alreadyRestored));
}

/** Returns what is left out, and why. */
async function restoreIndexes({ request, sessions }: Restore, { indexes }: Findings): Promise<string[]> {
  const problems: string[] = [];
  for (const index of indexes) {
    const problem = await importIndex(
      sessions,
      { ...index, database: request.toDatabase ?? index.database },
      false,
    );
    if (problem !== undefined) problems.push(problem);
  }
  return problems;
}

/** The exit code `refused` would promise that nothing was changed. */
function partialFailure({ exitCode, message, hint }: CommandFailure, summary: string): CommandFailure {
  const repeat = 'repeat the command, which continues where it stopped';
  return new CommandFailure(
    exitCode === EXIT.refused ? EXIT.no : exitCode,
    `${message} (so far: ${summary})`,
    /\bOOM /.test(message)
      ? `raise the quota or let the workers drain the queues, and ${repeat}`
      : (hint ?? repeat),
  );
}
