/** Label selectors, as in Kubernetes but with limits. */
import { choice, list, optional, record, required, standardRecord } from '../schema/description.ts';
import { labelValue, qualifiedName, selectorLabels } from '../schema/names.ts';

export const EXPRESSIONS_MAX = 16;
export const VALUES_MAX = 32;

const WITH_VALUES = ['In', 'NotIn'];

export const LABEL_SELECTOR = standardRecord(
  'Selects objects by their labels. An empty selector matches all.',
  {
    matchLabels: optional(selectorLabels('Required labels.')),
    matchExpressions: optional(
      list(
        'Conditions that must all hold.',
        record(
          'One condition.',
          {
            key: required(qualifiedName('The label key.')),
            operator: required(choice('The comparison.', ['In', 'NotIn', 'Exists', 'DoesNotExist'])),
            values: optional(list('The values to match.', labelValue('A value.'), { itemsMax: VALUES_MAX })),
          },
          {
            rules: [
              {
                cel: "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)",
                holds: ({ operator, values = [] }) => WITH_VALUES.includes(operator) === values.length > 0,
                must: 'must be set with In and NotIn, and absent with Exists and DoesNotExist',
                field: 'values',
              },
            ],
          },
        ),
        { itemsMax: EXPRESSIONS_MAX },
      ),
    ),
  },
);
