/** Whether the cluster has the settings of the spec. */
import { boolean, optional, record, required, text, type ValueOf } from '../schema/description.ts';

export const SETTINGS_MESSAGE_CHARACTERS_MAX = 1_024;

export const SETTINGS_STATUS = record('Whether spec.databases and spec.routing are in effect.', {
  ready: required(boolean('Whether the cluster has all the settings in these fields.')),
  message: optional(
    text('Why the settings are not in effect.', { charactersMax: SETTINGS_MESSAGE_CHARACTERS_MAX }),
  ),
});

export type SettingsStatus = ValueOf<typeof SETTINGS_STATUS>;
