/**
 * Relates the log time of an archive to the wall clock of its archiver. People take the time of an incident
 * from a wall clock, but a log time stays ahead for hours after the clocks of its cluster were wrong.
 */
import { refused } from '../../lib/cli/failure.ts';
import { stampOf } from '../../src/codec/entry-records.ts';
import { SLEW_RATE } from '../../src/replica/time/log-time.ts';
import type { LogSpan } from './catalog.ts';
import { timeText } from '../../lib/cli/output.ts';
import type { ClusterArchive } from './cluster-archive.ts';

/** A smaller difference between the clocks may be only the delay of the archiver's request. */
const DIFFERENCE_MS_NOTABLE = 5_000;

/** Both times at the end of one log file. */
interface Reading {
  readonly timeMs: number;
  readonly clockMs: number;
  /** Undefined in a file of release 0.4.0 or older, whose log time has to be trusted. */
  readonly leadMs: number | undefined;
}

interface Bracket {
  readonly before: Reading | undefined;
  readonly after: Reading | undefined;
}

export function isNotable(differenceMs: number): boolean {
  return Math.abs(differenceMs) > DIFFERENCE_MS_NOTABLE;
}

/** It reads only a few log files for each question. */
export class ArchiverClock {
  readonly #archive: Pick<ClusterArchive, 'readLogFile'>;
  readonly #spans: readonly LogSpan[];
  readonly #readings = new Map<LogSpan, Reading | undefined>();

  constructor(archive: Pick<ClusterArchive, 'readLogFile'>, log: readonly LogSpan[]) {
    this.#archive = archive;
    this.#spans = log.toSorted((one, other) => one.timeMs - other.timeMs);
  }

  /** Returns how far the log time was ahead when it showed `timeMs`, if the archive records that. */
  async leadAtLogTime(timeMs: number): Promise<number | undefined> {
    const later = this.#spans.filter((span) => span.timeMs >= timeMs);
    const earlier = this.#spans.filter((span) => span.timeMs < timeMs).toReversed();
    for (const span of [...later, ...earlier]) {
      const reading = await this.#read(span);
      if (reading !== undefined) return reading.leadMs;
    }
    return undefined;
  }

  /** Returns the recorded leads of the log time just before and after the clock showed `clockMs`. */
  async leadsAround(clockMs: number): Promise<number[]> {
    const { before, after } = await this.#bracket(clockMs);
    return [before, after].flatMap((reading) => reading?.leadMs ?? []);
  }

  /**
   * Returns the log time at which the clock showed `clockMs`, or undefined if the archive does not record it.
   * Throws `CommandFailure` if a clock was set at about that time, and the choice would affect the data.
   */
  async logTimeAt(clockMs: number): Promise<number | undefined> {
    const { before, after } = await this.#bracket(clockMs);
    const leadMs = (after ?? before)?.leadMs;
    if (leadMs === undefined) return undefined;
    if (before !== undefined && after !== undefined && after.clockMs !== clockMs)
      await this.#requireCertainty(clockMs, before, after);
    return Math.max(clockMs + leadMs, before?.timeMs ?? 0);
  }

  async #requireCertainty(clockMs: number, before: Reading, after: Reading): Promise<void> {
    const guesses = [before, after].map((reading) => clockMs + reading.timeMs - reading.clockMs);
    const [earliestMs, latestMs] = [Math.min(...guesses), Math.max(...guesses)];
    if (!isNotable(latestMs - earliestMs)) return;
    for (const span of this.#spans.filter(({ timeMs }) => before.timeMs < timeMs && timeMs <= after.timeMs)) {
      const stamps = (await this.#archive.readLogFile(span))?.entries.map(stampOf) ?? [];
      if (stamps.some((stampMs) => earliestMs < stampMs && stampMs <= latestMs))
        throw refused(
          `the archive cannot tell which writes came before ${timeText(clockMs)}, because the cluster's clock moved against the archiver's between ${timeText(before.clockMs)} and ${timeText(after.clockMs)}`,
          `pass one of these two times with --clock archiver, or a time from ${timeText(earliestMs)} to ${timeText(latestMs)} with --clock cluster`,
        );
    }
  }

  /**
   * Searches from the end, because the archiver may have shared the accident of its cluster. Its clock then
   * showed some times twice, and only the later moment is right.
   */
  async #bracket(clockMs: number): Promise<Bracket> {
    let bracket: Bracket = { before: undefined, after: undefined };
    let spans = this.#spans;
    while (spans.length > 0) {
      const index = nextProbe(spans, bracket, clockMs);
      const reading = await this.#read(spans[index] as LogSpan);
      if (reading === undefined || isSetBack(reading, bracket.after)) spans = spans.toSpliced(index, 1);
      else if (reading.clockMs < clockMs) {
        bracket = { ...bracket, before: reading };
        spans = spans.slice(index + 1);
      } else {
        bracket = { ...bracket, after: reading };
        spans = spans.slice(0, index);
      }
    }
    return bracket;
  }

  /** Returns undefined if the file is damaged, or if its lead was measured later than its time. */
  async #read(span: LogSpan): Promise<Reading | undefined> {
    if (!this.#readings.has(span)) {
      const file = await this.#archive.readLogFile(span);
      const { timeMs } = span;
      const reading = file && { timeMs, clockMs: timeMs - (file.leadMs ?? 0), leadMs: file.leadMs };
      this.#readings.set(span, file?.isBacklog === true ? undefined : reading);
    }
    return this.#readings.get(span);
  }
}

/** Whether the clock was corrected after this reading. One without a lead shows only the log time. */
function isSetBack({ clockMs, leadMs }: Reading, later: Reading | undefined): boolean {
  return leadMs !== undefined && later !== undefined && clockMs > later.clockMs;
}

/** Log time runs at most slightly slower than a clock, so a step back by this estimate is never too far. */
function nextProbe(spans: readonly LogSpan[], { before, after }: Bracket, clockMs: number): number {
  if (after === undefined) return spans.length - 1;
  const estimateMs = after.timeMs - (1 - SLEW_RATE) * (after.clockMs - clockMs);
  // The clock of that reading was wrong, or the cluster has restarted and lost some log time.
  if (estimateMs < (before?.timeMs ?? -Infinity)) return Math.floor(spans.length / 2);
  const index = spans.findIndex(({ timeMs }) => timeMs >= estimateMs);
  return index < 0 ? spans.length - 1 : index;
}
