/** The password of clients. */
import { boolean, defaulted, optional, record } from '../schema/description.ts';
import { objectName } from '../schema/names.ts';

export const AUTH = record(
  'Password authentication for clients.',
  {
    enabled: defaulted(boolean('Whether clients need a password.'), true),
    secretName: optional(
      objectName(
        'A Secret in the same namespace whose key "password" contains one or two passwords, one per line. By default, the operator creates <name>-auth with a random password.',
      ),
    ),
  },
  {
    rules: [
      {
        cel: 'self.enabled || !has(self.secretName)',
        holds: ({ enabled, secretName }) => enabled || secretName === undefined,
        must: 'must be absent while auth is not enabled: remove it, or set auth.enabled to true',
        field: 'secretName',
      },
    ],
  },
);
