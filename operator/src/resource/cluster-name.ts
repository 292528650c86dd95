/** Rules for the names of clusters, from which names of Services, pods and labels are derived. */
import type { Rule } from './schema/description.ts';

/**
 * Names of Services and values of labels have at most 63 characters, including suffixes such as
 * "-cluster-secret".
 */
export const NAME_CHARACTERS_MAX = 40;
const NAME = /^[a-z]([-a-z0-9]*[a-z0-9])?$/;

/** Rules of the whole object, since the API server gives its name only to these. */
export const NAME_RULES: readonly Rule<{ readonly metadata: { readonly name: string } }>[] = [
  {
    cel: `size(self.metadata.name) <= ${NAME_CHARACTERS_MAX}`,
    holds: ({ metadata }) => metadata.name.length <= NAME_CHARACTERS_MAX,
    must: `must have at most ${NAME_CHARACTERS_MAX} characters in metadata.name, which is the prefix of pod and Service names`,
  },
  {
    cel: `self.metadata.name.matches('${NAME.source}')`,
    holds: ({ metadata }) => NAME.test(metadata.name),
    must: 'must have only lower-case letters, digits and "-" in metadata.name, and begin with a letter, such as my-cluster',
  },
];
