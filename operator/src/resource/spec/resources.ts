/** Requests and limits of each replica. */
import { forNewValues, optional, quantity, record, type Rule } from '../schema/description.ts';
import { parseQuantity } from '../quantity.ts';

/** For Node.js, a small heap and the buffers of a few clients. */
export const MEMORY_LIMIT_MIN = '128Mi';

/** Kubernetes accepts `512m` and `512` as amounts of memory, but nobody means them. */
const MEGABYTES = forNewValues(
  "isQuantity(string(self)) && [quantity(string(self))].all(bytes, bytes.compareTo(quantity('0')) == 0 || !bytes.isLessThan(quantity('1M')))",
  'must be a quantity of 0 or at least 1M: a plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, use M or Mi, as in 512Mi',
);

const AMOUNTS = {
  cpu: optional(quantity('CPUs, such as 2, 0.5 or 500m.', { numbers: 'any' })),
  memory: optional(quantity('Memory, such as 2Gi.', { numbers: 'whole', rules: [MEGABYTES] })),
  'ephemeral-storage': optional(
    quantity('Disk space on the node, such as 1Gi.', { numbers: 'whole', rules: [MEGABYTES] }),
  ),
};

interface Amounts {
  readonly cpu?: string;
  readonly memory?: string;
  readonly 'ephemeral-storage'?: string;
}

export const RESOURCES = record(
  'Resource requests and limits of each replica. The memory request defaults to the limit, which should be at least 256Mi. With a limit of 1Gi or more, at least 60% of the limit is available for data. Without a limit, a replica assumes that it can use all the memory of its node.',
  {
    requests: optional(record('Reserved resources.', AMOUNTS)),
    limits: optional(record('Upper limits.', AMOUNTS)),
  },
  {
    rules: [
      notAbove('cpu'),
      notAbove('memory'),
      notAbove('ephemeral-storage'),
      {
        cel: `!has(self.limits) || !has(self.limits.memory) || !isQuantity(string(self.limits.memory)) || quantity(string(self.limits.memory)).compareTo(quantity('${MEMORY_LIMIT_MIN}')) >= 0`,
        holds: ({ limits }) => limits?.memory === undefined || notBelow(limits.memory, MEMORY_LIMIT_MIN),
        must: `must be at least ${MEMORY_LIMIT_MIN}: the container cannot start with less`,
        field: 'limits.memory',
      },
    ],
  },
);

function notAbove(name: keyof Amounts): Rule<{ readonly requests?: Amounts; readonly limits?: Amounts }> {
  const field = name === 'ephemeral-storage' ? 'ephemeral__dash__storage' : name;
  const cel =
    `!has(self.requests) || !has(self.limits) || !has(self.requests.${field}) || !has(self.limits.${field}) || ` +
    `!isQuantity(string(self.requests.${field})) || !isQuantity(string(self.limits.${field})) || ` +
    `quantity(string(self.requests.${field})).compareTo(quantity(string(self.limits.${field}))) <= 0`;
  return {
    // CEL cannot read `cpu`, so only the operator checks this rule for it.
    ...(name === 'cpu' ? {} : { cel }),
    holds: ({ requests, limits }) => {
      const [request, limit] = [requests?.[name], limits?.[name]];
      return request === undefined || limit === undefined || notBelow(limit, request);
    },
    must: `must not set the ${name} request above the ${name} limit: lower the request or raise the limit`,
  };
}

export function notBelow(amount: string, other: string): boolean {
  return (parseQuantity(amount) ?? 0n) >= (parseQuantity(other) ?? 0n);
}
