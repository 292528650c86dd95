/** The names of the files that hold runs. */

const NAME = /^cold-(\d{12,})(?:\.damaged)?$/;

export function runName(serial: number): string {
  return `cold-${String(serial).padStart(12, '0')}`;
}

/** A run gets this name when it is found to be damaged, so that no later process uses it. */
export function damagedRunName(serial: number): string {
  return `${runName(serial)}.damaged`;
}

/** Returns the serial number of a run, even a damaged one, or undefined for any other file name. */
export function runSerial(name: string): number | undefined {
  const digits = NAME.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Returns the highest serial number among the names, or 0. */
export function lastRunSerial(names: Iterable<string>): number {
  return Iterator.from(names).reduce((last, name) => Math.max(last, runSerial(name) ?? 0), 0);
}
