/** Checks the source's `INFO` before anything is copied. */
import { refused } from '../../lib/cli/failure.ts';
import { targetOf } from '../records/database-choice.ts';
import type { Position } from './replication-link.ts';
import type { Source } from './source.ts';

type Info = ReadonlyMap<string, string>;

export interface CopiedDatabase {
  readonly source: number;
  readonly target: number;
  readonly keys: number;
}

/** Returns the databases that have keys to copy. Throws `CommandFailure`. */
export function checkSource({ name, choice }: Source, info: Info): CopiedDatabase[] {
  if ((info.get('redis_mode') ?? info.get('server_mode')) === 'sentinel')
    throw refused(`${name} is a Sentinel`, 'specify the master, which SENTINEL MASTERS shows');
  const databases: CopiedDatabase[] = [];
  for (const [field, value] of info) {
    if (!/^db\d+$/.test(field)) continue;
    const source = Number(field.slice(2));
    const keys = Number(/keys=(\d+)/.exec(value)?.[1]);
    const target = keys === 0 ? undefined : targetOf(source, choice);
    if (target !== undefined) databases.push({ source, target, keys });
  }
  return databases;
}

/** The switch requires the source to be a master. Throws `CommandFailure`. */
export function requireMaster({ name }: Source, info: Info): void {
  if (info.get('role') !== 'master')
    throw refused(
      `${name} is a replica, which may lack writes`,
      'specify its master for --switch: the copy continues there',
    );
}

/** `FAILOVER` has paused the writes of clients, which will continue later, here or at the new master. */
export function isFailingOver(info: Info): boolean {
  return info.get('master_failover_state') === 'waiting-for-sync';
}

export function isShard(info: Info): boolean {
  return info.get('cluster_enabled') === '1';
}

/**
 * Whether the source still has all writes after a position. After a failover, it also knows the history of
 * its former master.
 */
export function canContinue(info: Info, { replicationId, offset }: Position): boolean {
  const isKnown = [info.get('master_replid'), info.get('master_replid2')].includes(replicationId);
  return isKnown && Number(info.get('repl_backlog_first_byte_offset')) <= offset + 1;
}
