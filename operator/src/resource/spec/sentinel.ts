/** The port for clients that are configured for Redis Sentinel. */
import { defaulted, matching, optional, record, text } from '../schema/description.ts';
import { objectName } from '../schema/names.ts';

/** The limit of `--sentinel-master-name`. */
const MASTER_NAME_CHARACTERS_MAX = 128;

export const SENTINEL = record(
  'Opens port 26379 on the client Service, for applications that are configured for Redis Sentinel. A change restarts the pods one at a time.',
  {
    masterName: defaulted(
      text('The master name that clients ask for.', {
        charactersMax: MASTER_NAME_CHARACTERS_MAX,
        rules: [
          matching(
            /^[-A-Za-z0-9_.:]+$/,
            'must consist of letters, digits, dots, colons, hyphens and underscores',
          ),
        ],
      }),
      'mymaster',
    ),
    secretName: optional(
      objectName(
        'A Secret in the same namespace whose key "password" contains the password for Sentinel clients. ' +
          'By default, the Sentinel port needs no password. This port exposes no data.',
      ),
    ),
  },
);
