/** Reads the settings that decide the fate of a popped element whose holder has died. */
import { parseDatabaseSettingName, UNCONFIRMED_POPS_SETTING } from './database-settings.ts';
import { type ReadonlyDefinitions, settingsReader } from './definitions.ts';

const choicesOf = settingsReader((texts): ReadonlyMap<number, string> => {
  const choices = new Map<number, string>();
  for (const [name, text] of texts) {
    const own = parseDatabaseSettingName(name);
    if (own?.setting === UNCONFIRMED_POPS_SETTING) choices.set(own.database, text);
  }
  return choices;
});

interface Settings {
  readonly definitions: ReadonlyDefinitions;
  readonly rules: { readonly protectsAllPops: boolean };
}

/** Whether the database prefers a possible repetition to a possible loss. */
export function returnsUnconfirmedPops({ definitions, rules }: Settings, database: number): boolean {
  const choice = choicesOf(definitions).get(database);
  return choice === undefined ? rules.protectsAllPops : choice === 'return';
}
