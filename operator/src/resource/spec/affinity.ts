/** The affinity of pods, as in Kubernetes but with limits. */
import {
  choice,
  integer,
  list,
  optional,
  record,
  required,
  standardRecord,
  text,
} from '../schema/description.ts';
import { objectName, qualifiedName } from '../schema/names.ts';
import { EXPRESSIONS_MAX, LABEL_SELECTOR, VALUES_MAX } from './selectors.ts';

const TERMS_MAX = 16;
const KEYS_MAX = 8;
const WEIGHT = { min: 1, max: 100 };
/** The longest name in matchFields. */
const NODE_VALUE_CHARACTERS_MAX = 253;

const TAKES_VALUES = ['In', 'NotIn', 'Gt', 'Lt'];
const TAKES_ONE = ['Gt', 'Lt'];

const NODE_CONDITION = record(
  'One condition.',
  {
    key: required(qualifiedName('The label key.')),
    operator: required(choice('The comparison.', ['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt'])),
    values: optional(
      list('The values to match.', text('A value.', { charactersMax: NODE_VALUE_CHARACTERS_MAX }), {
        itemsMax: VALUES_MAX,
      }),
    ),
  },
  {
    rules: [
      {
        cel: "(self.operator in ['In', 'NotIn', 'Gt', 'Lt']) == (has(self.values) && size(self.values) > 0)",
        holds: ({ operator, values = [] }) => TAKES_VALUES.includes(operator) === values.length > 0,
        must: 'must be set with In, NotIn, Gt and Lt, and absent with Exists and DoesNotExist',
        field: 'values',
      },
      {
        cel: "!(self.operator in ['Gt', 'Lt']) || (has(self.values) && size(self.values) == 1)",
        holds: ({ operator, values = [] }) => !TAKES_ONE.includes(operator) || values.length === 1,
        must: 'must have exactly one value with Gt and Lt',
        field: 'values',
      },
    ],
  },
);

const NODE_TERM = record('Conditions that must all hold.', {
  matchExpressions: optional(
    list('Conditions on node labels.', NODE_CONDITION, { itemsMax: EXPRESSIONS_MAX }),
  ),
  matchFields: optional(
    list('Conditions on node fields, such as metadata.name.', NODE_CONDITION, {
      itemsMax: EXPRESSIONS_MAX,
    }),
  ),
});

const POD_TERM = record('A set of pods and a topology key.', {
  labelSelector: optional(LABEL_SELECTOR),
  namespaceSelector: optional(LABEL_SELECTOR),
  namespaces: optional(
    list("Their namespaces, by default this pod's.", objectName('A namespace.'), { itemsMax: TERMS_MAX }),
  ),
  topologyKey: required(
    qualifiedName('The node label that defines a topology domain, such as kubernetes.io/hostname.'),
  ),
  matchLabelKeys: optional(
    list("Keys of labels whose values must match this pod's.", qualifiedName('A key.'), {
      itemsMax: KEYS_MAX,
    }),
  ),
  mismatchLabelKeys: optional(
    list("Keys of labels whose values must differ from this pod's.", qualifiedName('A key.'), {
      itemsMax: KEYS_MAX,
    }),
  ),
});

const POD_TERMS = {
  requiredDuringSchedulingIgnoredDuringExecution: optional(
    list('Required terms.', POD_TERM, { itemsMax: TERMS_MAX }),
  ),
  preferredDuringSchedulingIgnoredDuringExecution: optional(
    list(
      'Preferred terms.',
      record('A preferred term and its weight.', {
        weight: required(integer('The weight.', WEIGHT)),
        podAffinityTerm: required(POD_TERM),
      }),
      { itemsMax: TERMS_MAX },
    ),
  ),
};

export const AFFINITY = record('Affinity of the pods, as in a pod.', {
  nodeAffinity: optional(
    standardRecord('Node affinity.', {
      requiredDuringSchedulingIgnoredDuringExecution: optional(
        record('Required terms.', {
          nodeSelectorTerms: required(
            list('One of these must match.', NODE_TERM, { itemsMin: 1, itemsMax: TERMS_MAX }),
          ),
        }),
      ),
      preferredDuringSchedulingIgnoredDuringExecution: optional(
        list(
          'Preferred terms.',
          record('A preferred term and its weight.', {
            weight: required(integer('The weight.', WEIGHT)),
            preference: required(NODE_TERM),
          }),
          { itemsMax: TERMS_MAX },
        ),
      ),
    }),
  ),
  podAffinity: optional(standardRecord('Pod affinity.', POD_TERMS)),
  podAntiAffinity: optional(standardRecord('Pod anti-affinity.', POD_TERMS)),
});
