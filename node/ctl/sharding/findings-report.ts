/** Prints what shards refuse, divide or slow down, for paxosctl and the kubectl plugin. */
import {
  type ClusterFindings,
  isRefused,
  type ShardingFinding,
} from '../../lib/admin-api/sharding-findings.ts';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { type Column, type Output, type Row, tableOf, timeText } from '../../lib/cli/output.ts';
import { counted } from '../../lib/counted.ts';

export const CHECK_SUMMARY = 'Show which commands of which clients shards would refuse, divide or slow down';

export const CHECK_NOTES =
  'Works with and without shards. Each replica lists the requests of its own clients since it started. Exits with 1 if a request is refused, and otherwise with 5 if a replica did not answer. Divided commands and slowed pipelines do not affect the exit code.';

export const SINCE_OPTION: OptionSpec = {
  name: 'since',
  value: 'TIME',
  help: 'show only the findings that were seen within this time, such as 60m',
};

const COLUMNS: readonly Column[] = [
  { field: 'reason' },
  { field: 'command' },
  { field: 'script' },
  { field: 'via' },
  { field: 'host' },
  { field: 'user' },
  { field: 'clientName', heading: 'NAME' },
  { field: 'library' },
  { field: 'count', align: 'right' },
  { field: 'lastSeen', heading: 'LAST SEEN' },
  { field: 'remedy', align: 'right' },
];

/** The time that `--since` names, or 0 without it. Throws `InvalidInput`. */
export function notBeforeMsOf(line: CommandLine): number {
  const ageMs = line.durationMs(SINCE_OPTION.name);
  return ageMs === undefined ? 0 : Date.now() - ageMs;
}

export function printFindings(found: ClusterFindings, output: Output): ExitCode {
  output.result({ ...found }, findingsText(found));
  if (found.findings.some(isRefused)) return EXIT.no;
  return found.missing.length > 0 ? EXIT.unknown : EXIT.ok;
}

export function findingsText({ findings, replicas, missing }: ClusterFindings): string {
  const remedies = [...new Set(findings.map(({ remedy }) => remedy))];
  const rows = findings.map((finding) => ({
    ...rowOf(finding),
    remedy: remedies.indexOf(finding.remedy) + 1,
  }));
  const sinceMs = Math.max(...replicas.map((each) => each.sinceMs));
  return [
    rows.length === 0
      ? 'No request was found that shards refuse, divide or slow down.'
      : tableOf(rows, COLUMNS),
    ...remedies.map((remedy, index) => `Remedy ${index + 1}: ${remedy}`),
    ...(findings.some(({ isOverflow }) => isOverflow)
      ? ['The list is incomplete: "(others)" sums up the requests for which a replica had no more rows.']
      : []),
    ...(replicas.length === 0
      ? []
      : [`This covers the clients of ${counted(replicas.length, 'replica')} since ${secondText(sinceMs)}.`]),
    ...missing.map(({ replica, problem }) => `The clients of ${replica} are missing: ${problem}`),
  ].join('\n');
}

function rowOf(finding: ShardingFinding): Row {
  const { isOverflow, command, call, lastAtMs } = finding;
  return {
    ...Object.fromEntries(Object.entries(finding).filter(([, value]) => value !== '')),
    command: isOverflow ? '(others)' : call === '' ? command : `${command} > ${call}`,
    lastSeen: secondText(lastAtMs),
  };
}

function secondText(atMs: number): string {
  return timeText(atMs).replace(/\.\d+/, '');
}
