/** On which nodes the pods may run. */
import { choice, defaulted, integer, list, optional, record, required, text } from '../schema/description.ts';
import { objectName, qualifiedName, selectorLabels } from '../schema/names.ts';
import { AFFINITY } from './affinity.ts';
import { LABEL_SELECTOR } from './selectors.ts';

const TOLERATIONS_MAX = 32;
const CONSTRAINTS_MAX = 8;
/** The maximum number of replicas. */
const SKEW_MAX = 7;
const DOMAINS_MAX = 64;
const SECONDS_MAX = 2 ** 31 - 1;
const TAINT_CHARACTERS_MAX = 317;
const TAINT_VALUE_CHARACTERS_MAX = 63;

const TOLERATION = record(
  'A taint that the pods tolerate.',
  {
    key: optional(
      text('The key of the taint. Without it, all taints match.', { charactersMax: TAINT_CHARACTERS_MAX }),
    ),
    operator: defaulted(choice('How the value is compared.', ['Equal', 'Exists']), 'Equal'),
    value: optional(text('The value of the taint.', { charactersMax: TAINT_VALUE_CHARACTERS_MAX })),
    effect: optional(
      choice('The effect of the taint. Without it, all effects match.', [
        'NoSchedule',
        'PreferNoSchedule',
        'NoExecute',
      ]),
    ),
    tolerationSeconds: optional(
      integer('How many seconds the pods tolerate NoExecute.', { min: 0, max: SECONDS_MAX }),
    ),
  },
  {
    rules: [
      {
        cel: "self.operator == 'Equal' || !has(self.value) || self.value == ''",
        holds: ({ operator, value = '' }) => operator === 'Equal' || value === '',
        must: 'must be absent with the operator Exists',
        field: 'value',
      },
      {
        cel: "(has(self.key) && self.key != '') || self.operator == 'Exists'",
        holds: ({ operator, key = '' }) => key !== '' || operator === 'Exists',
        must: 'must be Exists if there is no key',
        field: 'operator',
      },
      {
        cel: "!has(self.tolerationSeconds) || (has(self.effect) && self.effect == 'NoExecute')",
        holds: ({ tolerationSeconds, effect }) => tolerationSeconds === undefined || effect === 'NoExecute',
        must: 'must be absent unless the effect is NoExecute',
        field: 'tolerationSeconds',
      },
    ],
  },
);

export const TOLERATIONS = list('Taints that the pods tolerate.', TOLERATION, { itemsMax: TOLERATIONS_MAX });

const CONSTRAINT = record(
  'A topology over which the pods are spread.',
  {
    maxSkew: required(
      integer('The maximum difference in pod count between two domains.', { min: 1, max: SKEW_MAX }),
    ),
    topologyKey: required(
      qualifiedName('The node label that defines a topology domain, such as topology.kubernetes.io/zone.'),
    ),
    whenUnsatisfiable: required(
      choice('What the scheduler does if no node satisfies the constraint.', [
        'DoNotSchedule',
        'ScheduleAnyway',
      ]),
    ),
    labelSelector: optional(LABEL_SELECTOR),
    minDomains: optional(integer('The minimum number of domains.', { min: 1, max: DOMAINS_MAX })),
    nodeAffinityPolicy: optional(
      choice('Whether the skew calculation honors node affinity.', ['Honor', 'Ignore']),
    ),
    nodeTaintsPolicy: optional(
      choice('Whether the skew calculation honors node taints.', ['Honor', 'Ignore']),
    ),
  },
  {
    rules: [
      {
        cel: "!has(self.minDomains) || self.whenUnsatisfiable == 'DoNotSchedule'",
        holds: ({ minDomains, whenUnsatisfiable }) =>
          minDomains === undefined || whenUnsatisfiable === 'DoNotSchedule',
        must: 'must be absent unless whenUnsatisfiable is DoNotSchedule',
        field: 'minDomains',
      },
    ],
  },
);

export const SCHEDULING = record('Controls which nodes the pods run on.', {
  nodeSelector: optional(
    selectorLabels('Labels that a node must have, in addition to kubernetes.io/os: linux.'),
  ),
  affinity: optional(AFFINITY),
  tolerations: optional(TOLERATIONS),
  topologySpreadConstraints: optional(
    list(
      'How the pods are spread. Without a labelSelector, a constraint counts the pods of this cluster. ' +
        'By default, the pods spread over zones and nodes where possible; an empty list turns spreading ' +
        'off.',
      CONSTRAINT,
      { itemsMax: CONSTRAINTS_MAX },
    ),
  ),
  priorityClassName: optional(objectName('The PriorityClass of the pods.')),
});
