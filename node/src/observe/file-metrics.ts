/** The metrics of the verification and repair of a replica's files. */
import { Counter, Gauge, type Registry } from 'prom-client';

export interface FileFigures {
  readonly verifiedBytes: number;
  readonly damagedFiles: number;
  readonly unrepairedFiles: number;
}

/** `figures` returns undefined until the replica has started. */
export function registerFileMetrics(registry: Registry, figures: () => FileFigures | undefined): void {
  const registers = [registry];
  const count = (name: string, help: string, figure: keyof FileFigures): void => {
    const collect = (): void => {
      counter.reset();
      counter.inc(figures()?.[figure] ?? 0);
    };
    const counter: Counter = new Counter({ name, help, registers, collect });
  };
  count(
    'paxoskv_files_verified_bytes_total',
    'Bytes of snapshots and log files that were verified in the background',
    'verifiedBytes',
  );
  count('paxoskv_files_damaged_total', 'Snapshots and log files that were found damaged', 'damagedFiles');
  const gauge: Gauge = new Gauge({
    name: 'paxoskv_files_unrepaired',
    help: 'Damaged files that no snapshot has replaced yet; while there are any, a restart may fail',
    registers,
    collect: () => gauge.set(figures()?.unrepairedFiles ?? 0),
  });
}
