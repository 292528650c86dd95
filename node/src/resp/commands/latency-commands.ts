/** SLOWLOG and LATENCY: what was slow at this replica. */
import { quotable } from '../../kv/error-replies.ts';
import { parseInteger } from '../../redis/integer.ts';
import { ErrorReply, mapOf, MapReply, OK, type Reply } from '../../redis/reply.ts';
import { settingOf } from '../../kv/state/settings.ts';
import { type ClientReply, Verbatim } from '../wire/client-reply.ts';
import { type Caller, type ConnectionCommand, containerCommand } from './connection-command.ts';

export const LATENCY_COMMANDS: readonly ConnectionCommand[] = [
  containerCommand('SLOWLOG', 'admin loading stale', [
    {
      name: 'GET',
      arity: -2,
      usage: '[<count>]',
      help: 'Return the last <count> slow commands of this replica: 10 by default, all for -1.',
      run: slowCommands,
    },
    {
      name: 'LEN',
      arity: 2,
      usage: '',
      help: 'Return the number of entries.',
      run: ({ server }) => server.diagnostics.slowLog.entries.length,
    },
    {
      name: 'RESET',
      arity: 2,
      usage: '',
      help: 'Remove all entries.',
      run: ({ server }) => {
        server.diagnostics.slowLog.clear();
        return OK;
      },
    },
  ]),
  containerCommand('LATENCY', 'admin noscript loading stale', [
    {
      name: 'LATEST',
      arity: 2,
      usage: '',
      help: 'Return the last and the worst spike of each event.',
      run: ({ server }) =>
        Array.from(server.diagnostics.spikes, ([event, { samples, worstMs }]) => [
          event,
          ...(samples.at(-1) ?? []),
          worstMs,
        ]),
    },
    {
      name: 'HISTORY',
      arity: 3,
      usage: '<event>',
      help: 'Return the spikes of <event>, each with its time and milliseconds.',
      run: ({ server }, [, event = '']) => [...(server.diagnostics.spikes.get(event)?.samples ?? [])],
    },
    { name: 'GRAPH', arity: 3, usage: '<event>', help: 'Draw the spikes of <event>.', run: graph },
    { name: 'DOCTOR', arity: 2, usage: '', help: 'Describe the spikes, and where to look.', run: doctor },
    {
      name: 'HISTOGRAM',
      arity: -2,
      usage: '[<command> ...]',
      help: 'Return how long the named commands took, or all.',
      run: histograms,
    },
    {
      name: 'RESET',
      arity: -2,
      usage: '[<event> ...]',
      help: 'Forget the spikes of the named events, or of all.',
      run: ({ server }, [, ...events]) => {
        const { spikes } = server.diagnostics;
        return (events.length > 0 ? events : [...spikes.keys()]).filter((event) => spikes.delete(event))
          .length;
      },
    },
  ]),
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

function graph({ server }: Caller, [, event = '']: readonly string[]): ClientReply {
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
      ? 'Spikes are not noted: begin with CONFIG SET latency-monitor-threshold <milliseconds>.\n'
      : `Nothing has taken ${threshold} ms or longer at this replica.\n`,
  );
}
