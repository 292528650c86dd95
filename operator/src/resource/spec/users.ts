/** Users beside `default`, each with its permissions and its password. */
import { list, matching, optional, record, required, text } from '../schema/description.ts';
import { objectName } from '../schema/names.ts';

/** The operator sends them all in each reconcile. */
export const USERS_MAX = 64;
export const USER_NAME_CHARACTERS_MAX = 63;
const RULES_CHARACTERS_MAX = 4_096;

/** Everybody who may read the resource would know such a password. */
const PASSWORD_RULE = /(^|\s)([<>#!]|nopass)/;

const USER = record('One user.', {
  name: required(
    text('The name that clients give with AUTH.', {
      charactersMax: USER_NAME_CHARACTERS_MAX,
      rules: [
        matching(
          /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
          'must consist of lower-case letters, digits and dashes between them',
        ),
        {
          cel: "self != 'default'",
          holds: (name) => name !== 'default',
          must: 'must not be default, which is the user of spec.auth',
        },
      ],
    }),
  ),
  rules: required(
    text('What the user may do, as in ACL SETUSER: for example "~orders:* +@all -@dangerous".', {
      charactersMax: RULES_CHARACTERS_MAX,
      rules: [
        {
          cel: `!self.matches(r'${PASSWORD_RULE.source}')`,
          holds: (rules) => !PASSWORD_RULE.test(rules),
          must: 'must say nothing about passwords: they are in the Secret of the user',
        },
      ],
    }),
  ),
  secretName: optional(
    objectName(
      'A Secret in the same namespace with the key "password": one password per line. By default, the operator creates <name>-user-<user> with a random password.',
    ),
  ),
});

export const USERS = list(
  'Users with their own passwords and permissions. A user that leaves this list is deleted, with its generated Secret.',
  USER,
  { itemsMax: USERS_MAX, keys: ['name'] },
);
