/** Describes the machine and the software from which figures came. */
import { counted } from '../../node/lib/counted.ts';
import type { Machine, Origin } from '../origin.ts';

export function machineText({ processor, cores, memoryBytes }: Machine): string {
  return `${processor}, ${cores} cores, ${Math.round(memoryBytes / 1e9)} GB of memory`;
}

export function softwareText(machine: Machine, versions: Origin['versions']): string {
  return Object.entries({
    PaxosKV: versions['paxoskv'],
    'Node.js': machine.node.replace(/^v/, ''),
    etcd: versions['etcd'],
    Valkey: versions['valkey'],
    Redis: versions['redis'],
    BullMQ: versions['bullmq'],
    Sidekiq: versions['sidekiq'],
  })
    .flatMap(([name, version]) => (version === undefined ? [] : [`${name} ${version}`]))
    .join(', ');
}

export function originText({ machine, versions, rounds, runSeconds }: Origin): string {
  return (
    `The figures are the medians of ${counted(rounds, 'round')} of about ${runSeconds} s on one machine ` +
    `(${machineText(machine)}), with ${softwareText(machine, versions)}.`
  );
}
