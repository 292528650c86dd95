/** The setting `notify-keyspace-events`: a letter for each class of events that the cluster publishes. */
import type { ReadonlyDefinitions } from './definitions.ts';

export const NOTIFY_SETTING = 'notify-keyspace-events';

/** What `A` stands for. */
const ALL = 'g$lshzxetd';
/** In the order in which Redis prints them. */
const CLASSES = `${ALL}nKEm`;

/** Returns the classes in the form that is stored and shown, or the rule that the text violates. */
export function parseEventClasses(text: string): string | { readonly rule: string } {
  const given = new Set(text);
  if (given.delete('A')) for (const letter of ALL) given.add(letter);
  const known = CLASSES.split('').filter((letter) => given.has(letter));
  return known.length === given.size
    ? known.join('').replace(ALL, 'A')
    : { rule: "Invalid event class character. Use 'Ag$lshzxeKEtmdn'." };
}

/** Returns the enabled classes with `A` expanded, or an empty string if nothing is published. */
export function eventClassesOf(definitions: ReadonlyDefinitions): string {
  return definitions.derived('setting', expanded);
}

function expanded(settings: ReadonlyMap<string, string>): string {
  const classes = settings.get(NOTIFY_SETTING) ?? '';
  return /[KE]/.test(classes) ? classes.replace('A', () => ALL) : '';
}
