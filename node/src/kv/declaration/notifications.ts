/**
 * The keyspace notifications that a command declares. `pubsub/keyspace-events.ts` turns them into messages.
 */

/** `database` is given only for a key that is not in the database of the command. */
export type Notification = readonly [event: string, key: string, database?: number | undefined];

/** For commands that change keys silently, or that add their events while they run. */
export function noNotifications(): Notification[] {
  return [];
}

/** The events of a command that overwrites a string. */
export function setNotifications(key: string, setsTtl: boolean): Notification[] {
  const set: Notification = ['set', key];
  return setsTtl ? [set, ['expire', key]] : [set];
}
