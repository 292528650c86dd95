/** Additions to the pods. */
import { list, matching, optional, record, required, text } from '../schema/description.ts';
import { ownAnnotations, ownLabels } from '../schema/names.ts';

const VARIABLES_MAX = 32;
const VARIABLE_NAME_CHARACTERS_MAX = 128;
const VARIABLE_CHARACTERS_MAX = 4_096;

export function isOwnVariable(name: string): boolean {
  return name === 'POD_NAME' || name.startsWith('PAXOSCTL_');
}

export const POD = record('Additions to the pods. A change restarts them one at a time.', {
  labels: optional(ownLabels('Additional labels.')),
  annotations: optional(ownAnnotations('Additional annotations.')),
  env: optional(
    list(
      'Additional environment variables.',
      record('One variable.', {
        name: required(
          text('The name of the variable.', {
            charactersMax: VARIABLE_NAME_CHARACTERS_MAX,
            rules: [
              matching(
                /^[A-Za-z_][A-Za-z0-9_]*$/,
                'must have only letters, digits and "_", and not begin with a digit, such as NODE_OPTIONS',
              ),
              {
                cel: "self != 'POD_NAME' && !self.startsWith('PAXOSCTL_')",
                holds: (name) => !isOwnVariable(name),
                must: 'must not be POD_NAME or begin with PAXOSCTL_, because the operator sets these variables: choose another name',
              },
            ],
          }),
        ),
        value: required(text('The value of the variable.', { charactersMax: VARIABLE_CHARACTERS_MAX })),
      }),
      { itemsMax: VARIABLES_MAX, keys: ['name'] },
    ),
  ),
});
