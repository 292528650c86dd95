/**
 * VersionIsSupported: the cluster version rises only when the release of every member supports it.
 * NoSilentRise: it passes 7 only after a request.
 */
import type { Configuration } from '../../src/paxos/configuration.ts';
import type { Machine } from '../machine/machine.ts';
import { Violation } from '../violation.ts';

/** Checks the configuration that was just chosen against the one before it. */
export function checkVersionIsSupported(
  previous: Configuration | undefined,
  { version, members }: Configuration,
  {
    machines,
    isFinishRequested,
  }: { readonly machines: readonly Machine[]; readonly isFinishRequested: boolean },
): void {
  if (previous === undefined || version <= previous.version) return;
  if (version > 7 && !isFinishRequested)
    throw new Violation(`NoSilentRise: version ${version} was chosen, although nobody has requested it`);
  const older = machines.find(
    ({ id, supports }) => supports < version && members.some((member) => member.id === id),
  );
  if (older === undefined) return;
  throw new Violation(
    `VersionIsSupported: version ${version} was chosen, but replica ${older.place} supports only ${older.supports}`,
  );
}
