/** A primary whose replicas all restart after its standby was promoted by force. */
import { Failure } from '../../src/replica/replica-api.ts';
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import { Connection } from '../groups/connection.ts';
import type { Group } from '../groups/group.ts';
import { STANDBY_NEWS_MS, type World } from '../groups/world.ts';

const WRITE_GAP_MS = 3;
/** The check goes on after the primary has stopped holding writes. */
const CHECKED_MS = 2 * STANDBY_NEWS_MS;

/** Restarts the group, and checks that it acknowledges no write while it has to wait for `promoted`. */
export function restartOldPrimary(world: World, group: Group, promoted: Group): void {
  const { time, trace, count } = world;
  const knowsStandby = group.status?.standbys?.includes(promoted.id) === true;
  const untilMs = time.now + CHECKED_MS;
  const write = (): void => {
    if (time.now >= untilMs) return;
    time.schedule(WRITE_GAP_MS, write);
    for (const machine of group.machines) {
      const { replica } = machine;
      if (replica === undefined) continue;
      count('write to a restarted old primary');
      new Connection(group, machine, replica).send('write', call('DEL', 'absent'), (outcome) => {
        if (!(outcome instanceof Failure))
          throw new Violation(
            `RestartAwaitsStandby: ${group.name} acknowledges a write, although ${promoted.name} was promoted`,
          );
      });
    }
  };
  trace.event(`${group.name} restarts after the promotion of ${promoted.name}`);
  for (const machine of group.machines) machine.crash('power');
  group.start();
  if (knowsStandby) write();
}
