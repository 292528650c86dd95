/**
 * Commands over all keys of a shard, which a pending split refuses and the port repeats. Each stands between
 * two writes of new keys on its connection, so that its place in their order is visible.
 */
import { isInProgress, type ReplicationStatus } from '../../../lib/admin-api/replication.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { ALL_SLOTS, containsSlot, type SlotRange } from '../../../lib/sharding/ownership.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import { resultOf } from '../../groups/workload.ts';
import type { RunContext } from '../../run-context.ts';
import { Violation } from '../../violation.ts';
import { KeyCensus } from '../key-census.ts';
import type { Operation } from './cluster-client.ts';
import type { DirectConnection, Done, Result } from './direct-connection.ts';

const KEYS = ['KEYS', '*'];

const COMMANDS = {
  KEYS: [KEYS],
  DBSIZE: [['DBSIZE']],
  FLUSHDB: [['FLUSHDB']],
  'KEYS in MULTI': [['MULTI'], ['DBSIZE'], KEYS, ['EXEC']],
  'FLUSHDB in MULTI': [['MULTI'], ['DBSIZE'], KEYS, ['FLUSHDB'], ['EXEC']],
} as const;

export type DatabaseCommand = keyof typeof COMMANDS;

/** A client does not learn the range in which its command ran, but the range only shrinks over time. */
interface Reach {
  readonly least: SlotRange;
  readonly most: SlotRange;
}

export class DatabaseOperations {
  readonly #world: RunContext;
  readonly #census = new KeyCensus();
  readonly #refused = new Set<string>();
  #keys = 0;

  constructor(world: RunContext) {
    this.#world = world;
  }

  write(tag: string): Operation {
    return {
      slot: keySlot(tag),
      attempt: (connection, done) => this.#write(connection, this.#newKey(tag), done),
    };
  }

  /** The command goes to the shard of the hash tag. Without `followsWrite`, a read stays outside the log. */
  command(name: DatabaseCommand, tag: string, followsWrite: boolean): Operation {
    const attempt: Operation['attempt'] = (connection, done) => {
      const earlier: Result[] = [];
      const collect: Done = (results) => earlier.push(...results);
      const laterKey = this.#newKey(tag);
      if (followsWrite) this.#write(connection, this.#newKey(tag), collect);
      this.#send(connection, name, laterKey, collect);
      this.#write(connection, laterKey, (results) => done([...earlier, ...results]));
    };
    return { slot: keySlot(tag), attempt };
  }

  #write(connection: DirectConnection, key: string, done: Done): void {
    const acknowledge = this.#census.beginWrite(key);
    connection.send([['SET', key, '']], (results) => {
      const [result] = results;
      if (!(result instanceof Failure)) acknowledge();
      else if (result.kind === 'notDone') this.#refused.add(key);
      done(results);
    });
  }

  #send(connection: DirectConnection, name: DatabaseCommand, laterKey: string, done: Done): void {
    const { group } = connection.server;
    const [begun, most] = [this.#census.moment(), heldSlots(group.status)];
    const split = group.status?.handover ?? null;
    const endFlush = name.startsWith('FLUSHDB') ? this.#census.beginFlush() : undefined;
    connection.send(COMMANDS[name], (results) => {
      const result = results.at(-1) ?? null;
      this.#world.count(`direct ${name} ${resultOf(result)}`);
      if (result instanceof Failure) {
        if (result.kind === 'notDone') endFlush?.(undefined);
        return done(results);
      }
      const phase = group.status?.handover?.phase;
      if (isInProgress(split) && (phase === 'completed' || phase === 'reclaimed'))
        this.#world.count('direct command for all keys outlasted a split');
      const least = group.status?.ownership?.slots ?? ALL_SLOTS;
      const keys = listedKeys(name, result);
      if (keys?.includes(laterKey) === true)
        throw new Violation(`RunsInOrder: ${connection.name} lists ${laterKey}, which it wrote afterwards`);
      if (keys !== undefined) this.#checkListing(connection.name, keys, { least, most }, begun);
      endFlush?.(least, { possibleSlots: most, laterKey });
      done(results);
    });
  }

  #checkListing(lister: string, keys: readonly string[], { least, most }: Reach, begun: number): void {
    for (const key of keys) {
      if (!containsSlot(most, keySlot(key)))
        throw new Violation(`ForeignKeysAreHidden: ${lister} lists ${key}`);
      if (this.#refused.has(key))
        throw new Violation(`NotDoneMeansNotDone: ${key} was refused, but has been written`);
    }
    this.#census.check(lister, keys, least, begun);
  }

  #newKey(tag: string): string {
    return `${tag}${(this.#keys += 1)}`;
  }
}

/** Returns undefined for a command that lists no keys. */
function listedKeys(name: DatabaseCommand, reply: Result): readonly string[] | undefined {
  if (name === 'KEYS') return reply as string[];
  if (!Array.isArray(reply)) return undefined;
  const [size, keys] = reply as [string, string[]];
  if (Number(size) !== keys.length)
    throw new Violation(`ForeignKeysAreHidden: a transaction counts ${size} keys, but lists ${keys.length}`);
  return keys;
}

/** Returns the hash slots that a group serves, or may come to serve when its split ends. */
function heldSlots(status: ReplicationStatus | undefined): SlotRange {
  const slots = (status?.target ?? status?.ownership)?.slots ?? ALL_SLOTS;
  const given = status?.handover?.phase === 'given' ? status.handover.split : null;
  return { first: slots.first, last: Math.max(slots.last, given?.slots.last ?? 0) };
}
