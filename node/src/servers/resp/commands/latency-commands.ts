/** SLOWLOG and LATENCY, which report slow commands and events on this replica. */
import { quotable } from '../../../kv/error-replies.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, mapOf, MapReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { settingOf } from '../../../kv/state/settings.ts';
import { type ClientReply, Verbatim } from '../wire/client-reply.ts';
import type { Caller } from '../client/caller.ts';
import { type ConnectionCommand, containerCommand, subcommand } from './connection-command.ts';
import { type Arguments } from '../../../kv/declaration/syntax.ts';

export const LATENCY_COMMANDS: readonly ConnectionCommand[] = [
  containerCommand({
    syntax: 'SLOWLOG subcommand [arg ...]',
    summary: 'Inspect slow commands',
    difference: 'Durations include waiting for the disk and the quorum',
    group: 'server',
    flags: ['admin', 'loading', 'stale'],
    waitsFor: 'writes',
    subcommands: [
      subcommand({
        syntax: 'GET [count]',
        summary: 'Return the latest slow commands of this replica: 10 by default, all for -1',
        tips: ['request_policy:all_nodes', 'nondeterministic_output'],
        run: slowCommands,
      }),
      subcommand({
        syntax: 'LEN',
        summary: 'Return the number of entries',
        tips: ['request_policy:all_nodes', 'response_policy:agg_sum', 'nondeterministic_output'],
        run: ({ server }) => server.diagnostics.slowLog.entries.length,
      }),
      subcommand({
        syntax: 'RESET',
        summary: 'Remove all entries',
        tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
        run: ({ server }) => {
          server.diagnostics.slowLog.clear();
          return OK;
        },
      }),
    ],
  }),
  containerCommand({
    syntax: 'LATENCY subcommand [arg ...]',
    summary: 'Inspect latency spikes',
    difference: 'Durations include waiting for the disk and the quorum',
    group: 'server',
    flags: ['admin', 'noscript', 'loading', 'stale'],
    waitsFor: 'writes',
    subcommands: [
      subcommand({
        syntax: 'LATEST',
        summary: 'Return the last and the worst spike of each event',
        tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
        run: ({ server }) =>
          Array.from(server.diagnostics.spikes, ([event, { samples, worstMs }]) => [
            event,
            ...(samples.at(-1) ?? []),
            worstMs,
          ]),
      }),
      subcommand({
        syntax: 'HISTORY event',
        summary: 'Return the spikes of the event, each with its timestamp and latency in milliseconds',
        tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
        run: ({ server }, [, event]) => [...(server.diagnostics.spikes.get(event)?.samples ?? [])],
      }),
      subcommand({
        syntax: 'GRAPH event',
        summary: 'Return a graph of the spikes of the event',
        tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
        run: graph,
      }),
      subcommand({
        syntax: 'DOCTOR',
        summary: 'Return a latency analysis with advice',
        tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
        run: doctor,
      }),
      subcommand({
        syntax: 'HISTOGRAM [command ...]',
        summary: 'Return latency histograms for the named commands, or for all',
        tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
        run: histograms,
      }),
      subcommand({
        syntax: 'RESET [event ...]',
        summary: 'Reset the spikes of the named events, or of all',
        tips: ['request_policy:all_nodes', 'response_policy:agg_sum'],
        run: ({ server }, [, ...events]) => {
          const { spikes } = server.diagnostics;
          return (events.length > 0 ? events : [...spikes.keys()]).filter((event) => spikes.delete(event))
            .length;
        },
      }),
    ],
  }),
];

function slowCommands({ server }: Caller, [, text = '10']: readonly string[]): ClientReply {
  const count = parseInteger(text);
  if (count === undefined || count < -1)
    return new ErrorReply('ERR count should be greater than or equal to -1');
  return server.diagnostics.slowLog.entries.slice(0, count === -1 ? undefined : Number(count));
}

function histograms({ server }: Caller, [, ...names]: readonly string[]): ClientReply {
  const wanted = new Set(names.map((name) => name.toLowerCase()));
  const entries: [Reply, Reply][] = [];
  for (const [command, statistics] of server.diagnostics.commands) {
    const isWanted = wanted.size === 0 || wanted.has(command) || wanted.has(command.replace(/\|.*/, ''));
    if (!isWanted || statistics.calls === 0) continue;
    const fields = { calls: statistics.calls, histogram_usec: new MapReply(statistics.histogram()) };
    entries.push([command, mapOf(fields)]);
  }
  return new MapReply(entries);
}

const BAR_COLUMNS = 40;

function graph({ server }: Caller, [, event]: Arguments<2>): ClientReply {
  const history = server.diagnostics.spikes.get(event);
  if (history === undefined) return new ErrorReply(`ERR No samples available for event '${quotable(event)}'`);
  const bars = history.samples.map(([second, ms]) => {
    const bar = '#'.repeat(Math.ceil((BAR_COLUMNS * ms) / history.worstMs));
    return `${new Date(second * 1000).toISOString()} ${bar} ${ms} ms\n`;
  });
  return new Verbatim(`${event} - all time high ${history.worstMs} ms\n${bars.join('')}`);
}

const ADVICE: Readonly<Record<string, string>> = {
  command: 'SLOWLOG GET shows the commands.',
  apply: 'Writes took long to execute: look for large collections, transactions and scripts.',
  'aof-fsync-always': 'The disk was slow to sync the log.',
  'read-quorum': 'The other replicas, or the network between them, were slow to confirm reads.',
};

function doctor({ server }: Caller): ClientReply {
  const lines = Array.from(
    server.diagnostics.spikes,
    ([event, { samples, worstMs }]) =>
      `${event}: ${samples.length} spikes, the worst ${worstMs} ms. ${ADVICE[event]}\n`,
  );
  if (lines.length > 0) return new Verbatim(lines.join(''));
  const threshold = settingOf(server.replica.definitions, 'latency-monitor-threshold');
  return new Verbatim(
    threshold === '0'
      ? 'Latency monitoring is disabled. Enable it with CONFIG SET latency-monitor-threshold <milliseconds>.\n'
      : `Nothing has taken ${threshold} ms or longer at this replica.\n`,
  );
}
