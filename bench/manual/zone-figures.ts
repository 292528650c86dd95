/** Turns the recorded figures of three zones into a part of the manual. Performs no I/O. */
import { VALUE_BYTES } from '../load.ts';
import type { Measurement } from '../measure.ts';
import { medianOf } from '../ratios.ts';
import { format } from '../report.ts';
import type { SystemName } from '../system.ts';
import type { ZoneFigures } from '../zones/figures.ts';
import { PLACES, ROUND_TRIP_MS, type Route, zoneLoadName } from '../zones/loads.ts';
import { type Column, count, introduced, markdownTable, paragraph } from './markdown.ts';
import { originText } from './origin-text.ts';
import type { RecordedRun } from './recorded-run.ts';

const METHOD = '../../bench/README.md#three-zones';

const COLUMNS: readonly (readonly [title: string, system: SystemName, route: Route])[] = [
  ['PaxosKV, gateway', 'paxoskv', 'gateway'],
  ['PaxosKV, local replica', 'paxoskv', 'direct'],
  ['etcd', 'etcd', 'direct'],
  ['Three Valkeys', 'valkey', 'direct'],
];
const LATENCIES = {
  put_c1: 'Write',
  get_c1: 'Read',
  get_c1_contended: 'Read while another client writes',
  get_c1_lease: 'Read with `--lease`',
  get_c1_contended_lease: 'Read with `--lease` while another client writes',
};
const RATES = {
  put_c50: 'Writes, 50 clients',
  get_c50: 'Reads, 50 clients',
  get_c50_lease: 'Reads with `--lease`, 50 clients',
  bullmq: 'BullMQ jobs',
  sidekiq: 'Sidekiq jobs',
};

export function zonesPart({ zones }: RecordedRun): string {
  if (zones === undefined) {
    return (
      `To measure latency and throughput with ${ROUND_TRIP_MS} ms between zones, with and without leases, run\n` +
      `[\`npm run bench -- --only zones\`](${METHOD}).`
    );
  }
  return [
    introduced(
      `The network adds ${format(zones.roundTrips.addedMs)} ms to a round trip between zones. Each cell has the figure ` +
        "for clients in the leader's zone, and then for clients in a follower's zone:",
      markdownTable('Median milliseconds, 1 client', LATENCIES, columnsOf(zones, 'p50Ms')),
    ),
    markdownTable('Operations per second', RATES, columnsOf(zones, 'operationsPerSecond')),
    paragraph(
      'Clients of etcd use the member in their zone. Those of Valkey use the primary, whose reads are not ' +
        'linearizable, and whose jobs do not wait for the replicas. The [latency](#latency) of its writes ' +
        `cannot be measured. The loads use ${count(zones.keys)} keys with values of ${VALUE_BYTES} bytes, ` +
        `and a run of a queue has ${count(zones.jobs)} jobs ([method](${METHOD})). ${originText(zones)}`,
    ),
  ]
    .filter((text) => text !== '')
    .join('\n\n');
}

function columnsOf({ measurements }: ZoneFigures, field: keyof Measurement): Column<string>[] {
  return COLUMNS.map(([title, system, route]) => ({
    title,
    cell(load) {
      const medians = PLACES.map((place) =>
        medianOf(
          measurements[zoneLoadName(load, place, route)]?.[system]?.map((round) => round[field]) ?? [],
        ),
      );
      return medians.every((each) => each === undefined) ? undefined : medians.map(format).join(' / ');
    },
  }));
}
