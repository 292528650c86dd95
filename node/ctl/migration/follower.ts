/**
 * Copies a running Redis server by acting as its replica, and follows its writes until Ctrl-C or the switch.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { counted } from '../../lib/counted.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, Interrupted, refused } from '../../lib/cli/failure.ts';
import { KeyCommands, loadCommand } from '../records/key-commands.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { RdbReader } from '../rdb/rdb-reader.ts';
import type { DatabaseChoice } from '../records/database-choice.ts';
import type { ReportOmission } from '../records/incomplete-copy.ts';
import { LongMessages } from '../records/long-messages.ts';
import { commandIn, type DatabaseCommand, databasesUsedBy } from '../redis/database-commands.ts';
import { incompleteSearch } from '../search/incomplete-search.ts';
import { type Checkpoint, choiceOf, type Copy, STATE_KEY } from './copy.ts';
import { ReplicationLink, SILENCE_MS_MAX } from './replication-link.ts';
import type { Reporter } from './reporter.ts';
import { SKIP_OPTION, type SkippedKeys } from './skipped-keys.ts';
import { canContinue, checkSource, isFailingOver, isShard, requireMaster } from './source-checks.ts';
import { indexChanges, searchOfSource } from './source-indexes.ts';
import { type Source, SourceConnection, SourceLost } from './source.ts';
import type { TargetDatabases } from './target-databases.ts';
import { mayChangeIndexes, START_OVER, Translator } from './translator.ts';
import type { WriteBarrier } from './write-barrier.ts';

/**
 * The interval between acknowledgements, and between polls of the source's offset. The switch requires one
 * full interval without writes.
 */
const TICK_MS = 1_000;
const RECONNECT_MS = 200;
/** The approximate maximum time that a command waits to be batched with others in a transaction. */
const GATHER_MS = 100;
/** The polling interval of an idle link. */
const IDLE_MS = 50;
/** Progress is reported in steps of this many keys. */
const REPORTED_KEYS = 100;
/** Expiry generates these commands even after clients have stopped writing. */
const DELETIONS: ReadonlySet<string | undefined> = new Set(['DEL', 'UNLINK', 'HDEL']);
const FAILOVER_WAITS =
  'the source has paused writes until one of its replicas catches up; paxosctl cannot become a master, so run FAILOVER ABORT there if it has no other replica';

export interface FollowerParts {
  readonly source: Source;
  readonly copy: Copy;
  readonly targets: TargetDatabases;
  readonly barrier: WriteBarrier;
  readonly reporter: Reporter;
  readonly signal: AbortSignal;
  /** Whether to finish once the source's clients have stopped writing. */
  readonly switches: boolean;
  readonly allowsIncompleteSearch: boolean;
  readonly omit: ReportOmission;
  /** Without it, a key of an unsupported type stops the copy. */
  readonly skipped: SkippedKeys | undefined;
}

/** The source's replication offset at a point in time. */
interface Sample {
  readonly offset: number;
  readonly atMs: number;
}

export class Follower {
  readonly #parts: FollowerParts;
  #choice: DatabaseChoice;
  #translator: Translator;
  /** The samples that the copy has not reached yet, oldest first. */
  #samples: Sample[] = [];
  #writes = 0;
  /** The offset after the last write that certainly came from a client. */
  #writtenOffset = 0;
  #areIndexesCurrent = false;
  #lacksSearch = false;
  #lacksKeys = false;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.#choice = parts.source.choice;
    this.#translator = new Translator(this.#choice);
  }

  /** Returns the checkpoint at which to switch, or undefined after Ctrl-C. Throws `CommandFailure`. */
  async run(): Promise<Checkpoint | undefined> {
    const { source, copy, reporter, signal, switches, skipped } = this.#parts;
    const found = await copy.read();
    if (found?.isSwitching === true) {
      if (switches) return await copy.takeOver();
      throw switchHasBegun();
    }
    if (found !== undefined) this.#choice = continuedChoice(source.choice, found);
    if (found?.lacksKeys === true && skipped === undefined)
      throw refused(
        'this copy has skipped keys of unsupported types',
        `repeat --${SKIP_OPTION} with the file that lists them`,
      );
    const keys = await this.#check(found);
    const taken = found && (await copy.takeOver());
    // The previous paxosctl may have begun the switch in the meantime.
    if (taken?.isSwitching === true) {
      if (switches) return taken;
      throw switchHasBegun();
    }
    this.#translator = new Translator(
      this.#choice,
      taken?.translator,
      skipped,
      new LongMessages(this.#parts.omit),
    );
    this.#lacksSearch = taken?.lacksSearch === true;
    this.#lacksKeys = taken?.lacksKeys === true;
    for (;;) {
      try {
        await SourceConnection.with(source, signal, (connection) => this.#replicate(connection, keys));
        return copy.stored;
      } catch (error) {
        if (copy.stored === undefined || !(error instanceof SourceLost || error instanceof Interrupted))
          throw error;
        await copy.flush();
        if (signal.aborted && switches) throw new Interrupted();
        if (signal.aborted) return undefined;
        reporter.show('reconnecting', error.message, { reason: error.message });
        await pause(RECONNECT_MS);
      }
    }
  }

  /**
   * Runs before anything is changed, so that a failed check does not disturb a paxosctl that is currently
   * following. Returns the number of keys in the source.
   */
  async #check(found: Checkpoint | undefined): Promise<number> {
    const { source, copy, targets, barrier, signal, switches } = this.#parts;
    const choice = this.#choice;
    const info = await SourceConnection.with(source, signal, (connection) => connection.info());
    const databases = checkSource({ ...source, choice }, info);
    if (isShard(info))
      throw refused(
        `${source.name} is a node of a Redis Cluster, which cannot be followed`,
        'stop the writes, and copy each master with --once',
      );
    if (switches) requireMaster(source, info);
    await barrier.require();
    await targets.requireUsable(choice === 'all' ? 0 : choice.target);
    for (const { target } of databases.toReversed()) await targets.requireUsable(target);
    if (found === undefined) requireEmpty(await targets.keyCounts(choice));
    else {
      // Another paxosctl may have advanced in the meantime, or even completed the switch.
      const latest = await copy.read();
      const isFollowing = latest !== undefined && latest.isSwitching !== true;
      if (isFollowing && !canContinue(info, latest.position)) throw cannotContinue(source);
    }
    return databases.reduce((sum, { keys }) => sum + keys, 0);
  }

  async #replicate(connection: SourceConnection, keys: number): Promise<void> {
    const { source, copy, reporter, signal, skipped } = this.#parts;
    if (copy.stored === undefined)
      reporter.show('copying', `${source.name} has ${counted(keys, 'key')}`, { keys: 0, total: keys });
    const link = await ReplicationLink.open(connection, copy.stored?.position);
    if (link instanceof ErrorReply)
      throw refused(
        `${source.name} does not accept replicas: ${link.message}`,
        'allow PSYNC and REPLCONF for the user; or stop the writes, and copy with --once',
      );
    if (link.beginsWithSnapshot && copy.stored !== undefined) {
      // This write fails if another paxosctl has taken over, in which case the copy may already be complete.
      await copy.add([], copy.stored);
      await copy.flush();
      throw cannotContinue(source);
    }
    const timer = setInterval(() => link.acknowledge(copy.stored?.position), TICK_MS);
    try {
      if (link.beginsWithSnapshot)
        await this.#copySnapshot(link, new RdbReader(connection.input, this.#choice, skipped?.add), keys);
      await SourceConnection.with(source, signal, (observer) => this.#follow(link, observer));
    } finally {
      clearInterval(timer);
    }
  }

  /** A client may have written since the first check, and before the cluster began to refuse that. */
  async #begin(): Promise<void> {
    const { copy, targets, barrier } = this.#parts;
    const choice = this.#choice;
    await copy.begin(choice);
    await barrier.publish();
    const home = choice === 'all' ? 0 : choice.target;
    const counts = await targets.keyCounts(choice);
    const others = (counts.get(home) ?? 0) - 1;
    if (others > 0) counts.set(home, others);
    else counts.delete(home);
    if (counts.size > 0) await copy.end();
    requireEmpty(counts);
  }

  async #copySnapshot(link: ReplicationLink, reader: RdbReader, total: number): Promise<void> {
    const { copy, targets, reporter } = this.#parts;
    const commands = new KeyCommands({ replaces: false });
    let keys = 0;
    await this.#begin();
    try {
      for await (const part of link.snapshot(reader)) {
        await targets.requireUsable(part.database ?? 0);
        for (const words of commands.of(part))
          await copy.add(this.#translator.rewrite(words).map((each) => commandIn(part.database, each)));
        if (typeof part.value !== 'string' && part.value.more) continue;
        keys += 1;
        if (keys % REPORTED_KEYS === 0)
          reporter.show('copying', `${keys} of ${counted(total, 'key')}`, { keys, total });
      }
    } catch (error) {
      if (this.#parts.signal.aborted)
        throw new CommandFailure(EXIT.no, 'interrupted before the copy was complete', START_OVER);
      if (!(error instanceof CommandFailure) || error.hint?.endsWith(START_OVER) === true) throw error;
      const remedy =
        error instanceof SourceLost
          ? 'check the Redis log to see whether client-output-buffer-limit must be raised'
          : error.hint;
      throw new CommandFailure(
        error.exitCode,
        error.message,
        `${remedy ?? 'remove the cause'}; ${START_OVER}`,
      );
    }
    // A source that is a replica itself passes on its master's commands without a new SELECT.
    this.#translator.select(Number(reader.properties.get('repl-stream-db') ?? 0));
    this.#lacksSearch = reader.searchIndexes > 0;
    for (const library of reader.libraries) await copy.add([loadCommand(library)]);
    await copy.add([], this.#checkpoint(link));
    await copy.flush();
  }

  /**
   * Returns when the switch can begin: the copy has reached a sample, and no client has written since the
   * previous sample.
   */
  async #follow(link: ReplicationLink, observer: SourceConnection): Promise<void> {
    observer.silenceMsMax = SILENCE_MS_MAX;
    // After sending a snapshot, the source waits for this acknowledgement.
    link.acknowledge(link.position);
    for (let before: Sample | undefined; ;) {
      if (!this.#areIndexesCurrent)
        for (const problem of await this.#copySearch(link, observer)) this.#parts.reporter.warn(problem);
      const info = await observer.info();
      // A failover also stops writes on this server, but they continue on the new master.
      if (this.#parts.switches) requireMaster(this.#parts.source, info);
      const sample = { offset: Number(info.get('master_repl_offset')), atMs: performance.now() };
      const isPaused = isFailingOver(info);
      const isQuiet = (): boolean =>
        this.#parts.switches && !isPaused && before !== undefined && this.#writtenOffset <= before.offset;
      const isDone = (): boolean => isQuiet() && link.position.offset >= sample.offset;
      this.#report(link, sample, isPaused);
      do await this.#applySome(link);
      while (performance.now() < sample.atMs + TICK_MS && !isDone());
      if (isDone()) return await this.#requireSearch(link, observer);
      before = isPaused ? undefined : sample;
    }
  }

  /** Redis does not replicate its dialect, and the user may have removed the cause of a warning. */
  async #requireSearch(link: ReplicationLink, observer: SourceConnection): Promise<void> {
    const problems = await this.#copySearch(link, observer);
    if (problems.length > 0 && !this.#parts.allowsIncompleteSearch)
      throw incompleteSearch('the switch has not begun, and the cluster is not ready for clients', problems);
    for (const problem of problems) this.#parts.reporter.warn(problem);
  }

  /** Copies the indexes and the default dialect. Returns what is left out, and why. */
  async #copySearch(link: ReplicationLink, observer: SourceConnection): Promise<string[]> {
    const { copy, targets } = this.#parts;
    const { listed, dialect, problems: unread } = await searchOfSource(observer, this.#choice);
    const problems = [...unread];
    const refusal = dialect === undefined ? undefined : await targets.setDialect(this.#choice, dialect);
    if (refusal !== undefined) problems.push(refusal);
    if (listed !== undefined) {
      const existing = await targets.indexes(this.#choice);
      if (!(existing instanceof ErrorReply))
        for (const command of indexChanges(existing, listed))
          await copy.add([command], this.#checkpoint(link));
      else if (listed.indexes.length > 0) problems.push(`search indexes are not copied: ${existing.message}`);
    }
    this.#areIndexesCurrent = true;
    const isIncomplete = problems.length > 0;
    if (this.#lacksSearch !== isIncomplete) {
      this.#lacksSearch = isIncomplete;
      await copy.add([], this.#checkpoint(link));
    }
    await copy.flush();
    return problems;
  }

  /** Applies the commands that have arrived, or waits briefly. */
  async #applySome(link: ReplicationLink): Promise<void> {
    const { copy } = this.#parts;
    if (!(await link.hasNext(IDLE_MS))) return;
    const startMs = performance.now();
    do {
      const translated: DatabaseCommand[][] = [];
      for (const words of await link.next()) {
        if (mayChangeIndexes(words)) this.#areIndexesCurrent = false;
        translated.push(await this.#translator.translate(words));
      }
      const commands = await this.#admitted(translated.flat());
      if (commands.some(([name]) => !DELETIONS.has(name))) this.#writtenOffset = link.position.offset;
      this.#writes += commands.length;
      await copy.add(commands, this.#checkpoint(link));
    } while (performance.now() < startMs + GATHER_MS && (await link.hasNext(1)));
    await copy.flush();
    link.acknowledge(link.position);
  }

  /**
   * Returns the commands without the flushes of databases that the cluster does not have. Throws
   * `CommandFailure` if another command needs such a database, after storing the writes before it.
   */
  async #admitted(commands: readonly DatabaseCommand[]): Promise<DatabaseCommand[]> {
    const { copy, targets } = this.#parts;
    if (this.#choice !== 'all') return [...commands];
    const admitted: DatabaseCommand[] = [];
    try {
      for (const command of commands) {
        if (command[0] !== 'FLUSHDB')
          for (const database of databasesUsedBy(command)) await targets.requireUsable(database);
        else if (!(await targets.has(command.database ?? 0))) continue;
        admitted.push(command);
      }
    } catch (error) {
      await copy.flush();
      throw error;
    }
    return admitted;
  }

  #report(link: ReplicationLink, sample: Sample, isPaused: boolean): void {
    const { offset } = link.position;
    this.#samples = [...this.#samples, sample].filter((each) => each.offset > offset);
    const lagBytes = Math.max(0, sample.offset - offset);
    const lagSeconds = Math.round((sample.atMs - (this.#samples[0] ?? sample).atMs) / 1_000);
    const text = `lag ${bytesText(lagBytes)}, ${lagSeconds} s; ${this.#writes} writes`;
    const fields = { lagBytes, lagSeconds, writes: this.#writes };
    if (isPaused) this.#parts.reporter.show('failover', FAILOVER_WAITS, fields);
    else if (this.#parts.switches)
      this.#parts.reporter.show('waiting', `for a second without writes; ${text}`, fields);
    else this.#parts.reporter.show('following', text, fields);
  }

  #checkpoint({ position }: ReplicationLink): Checkpoint {
    const choice = this.#choice;
    const common = {
      position,
      translator: this.#translator.state,
      lacksSearch: this.#lacksSearch,
      lacksKeys: this.#lacksKeys || this.#parts.skipped?.summary !== undefined,
    };
    if (choice === 'all') return { ...common, database: choice };
    return { ...common, database: choice.source ?? 0, target: choice.target };
  }
}

/**
 * Returns the database choice with which an existing copy continues. Throws `CommandFailure` if the user's
 * choice contradicts the stored one.
 */
function continuedChoice(given: DatabaseChoice, found: Checkpoint): DatabaseChoice {
  const stored = choiceOf(found);
  if (stored === 'all') {
    if (given === 'all') return given;
    throw refused('the cluster holds a copy of all databases', 'omit the database');
  }
  // A copy of database 0 continues without an option.
  const choice = given === 'all' ? { source: undefined, target: 0 } : given;
  if ((choice.source ?? 0) === stored.source) return choice;
  throw refused(`the cluster holds a copy of database ${stored.source}`, 'specify that database');
}

function requireEmpty(keyCounts: ReadonlyMap<number, number>): void {
  if (keyCounts.size === 0) return;
  const counts = Array.from(
    keyCounts,
    ([database, keys]) => `database ${database} has ${counted(keys, 'key')}`,
  );
  throw refused(
    `in the cluster, ${counts.join(', ')}, and must be empty to follow a Redis`,
    `if the switch is complete, nothing is left to do. Otherwise choose an empty database with --to-database, or copy with --once. If an unfinished copy has lost ${STATE_KEY}: ${START_OVER}`,
  );
}

function switchHasBegun(): CommandFailure {
  return refused('the switch of this cluster has begun', 'complete it with --switch');
}

function cannotContinue({ name }: Source): CommandFailure {
  return new CommandFailure(
    EXIT.no,
    `${name} does not have the writes that the copy lacks: its backlog is too short, it was restarted, or it is another Redis`,
    `raise repl-backlog-size; ${START_OVER}; or keep the copy as it is with paxosctl import --keep`,
  );
}
