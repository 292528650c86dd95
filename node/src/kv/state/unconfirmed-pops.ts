/** Reads the settings that decide the fate of a popped element whose holder has died. */
import { parseDatabaseSettingName, UNCONFIRMED_POPS_SETTING } from './database-settings.ts';
import { type ReadonlyDefinitions, settingsReader } from './definitions.ts';

/** The databases that prefer a possible repetition to a possible loss. */
export const returningDatabasesOf: (definitions: ReadonlyDefinitions) => ReadonlySet<number> = settingsReader(
  (texts) => {
    const databases = new Set<number>();
    for (const [name, text] of texts) {
      const own = parseDatabaseSettingName(name);
      if (own?.setting === UNCONFIRMED_POPS_SETTING && text === 'return') databases.add(own.database);
    }
    return databases;
  },
);
