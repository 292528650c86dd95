/** Reports what a gateway costs, and which of its targets it misses. */
import type { Measurements } from './measure.ts';
import { medianOf, ratio } from './ratios.ts';
import { format, textOf, worstOf } from './report.ts';

const MIB = 1024 * 1024;
/** A resumable connection may cost the leader this much, relative to a direct one. */
const LEADER_COST_MAX = 1.2;
/** The memory that must suffice for 1,000 connections. */
const PEAK_BYTES_MAX = 128 * MIB;

const HEADINGS = [
  'through a gateway',
  'gateway µs/op',
  'gateway / leader',
  'leader / direct',
  'peak MiB',
  'missed',
];

/** Returns an empty string if no gateway was measured. */
export function describeGateway(measurements: Measurements): string {
  const rows = [...measurements].flatMap(([load, bySystem]) => {
    const rounds = bySystem.get('gateway');
    if (rounds === undefined) return [];
    const gateway = rounds.map((each) => each.gatewayCpuUsPerOperation);
    const leader = rounds.map((each) => each.leaderCpuUsPerOperation);
    const direct = bySystem.get('paxoskv')?.map((each) => each.leaderCpuUsPerOperation);
    const gatewayCost = ratio(gateway, leader)?.median;
    const leaderCost = ratio(leader, direct)?.median;
    const peakBytes = worstOf(rounds.map((each) => each.gatewayPeakBytes));
    const missed = [
      (gatewayCost ?? 0) >= 1 && 'gateway CPU',
      (leaderCost ?? 0) > LEADER_COST_MAX && 'leader CPU',
      (peakBytes ?? 0) > PEAK_BYTES_MAX && 'memory',
    ].filter((target) => target !== false);
    const figures = [medianOf(gateway), gatewayCost, leaderCost, peakBytes && peakBytes / MIB];
    return [[load, ...figures.map(format), missed.join(', ') || '-']];
  });
  return rows.length === 0 ? '' : textOf([HEADINGS, ...rows]);
}
