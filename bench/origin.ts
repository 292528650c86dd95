/** When, where and with which software figures were measured. */
import { cpus, release, totalmem } from 'node:os';

export interface Machine {
  readonly processor: string;
  readonly cores: number;
  readonly memoryBytes: number;
  readonly kernel?: string;
  readonly node: string;
}

/** A group that can be recorded by itself keeps this with its figures. */
export interface Origin {
  readonly date: string;
  readonly machine: Machine;
  /** Indexed by the name of a system or a queue. */
  readonly versions: Readonly<Record<string, string | undefined>>;
  readonly rounds: number;
  readonly runSeconds: number;
}

export function thisMachine(): Machine {
  return {
    processor: cpus()[0]?.model ?? 'unknown',
    cores: cpus().length,
    memoryBytes: totalmem(),
    kernel: release(),
    node: process.version,
  };
}

export function originOf(versions: Origin['versions'], rounds: number, runSeconds: number): Origin {
  return { date: new Date().toISOString(), machine: thisMachine(), versions, rounds, runSeconds };
}
