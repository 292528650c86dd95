/** Limits connections to the replicas. */
import { boolean, defaulted, list, optional, record, repeated, required } from '../schema/description.ts';
import { cidr, isUnambiguous, unambiguousRanges } from './address-ranges.ts';
import { LABEL_SELECTOR } from './selectors.ts';

const PEERS_MAX = 16;
const EXCEPTIONS_MAX = 16;

const PEER = record(
  'Pods selected by label, or an IP range.',
  {
    podSelector: optional(LABEL_SELECTOR),
    namespaceSelector: optional(LABEL_SELECTOR),
    ipBlock: optional(
      record('An IP range.', {
        cidr: required(cidr('The range.')),
        except: optional(list('Excluded ranges.', cidr('A range.'), { itemsMax: EXCEPTIONS_MAX })),
      }),
    ),
  },
  {
    rules: [
      {
        cel: 'has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))',
        holds: ({ ipBlock, podSelector, namespaceSelector }) =>
          (ipBlock !== undefined) !== (podSelector !== undefined || namespaceSelector !== undefined),
        must: 'must have either an ipBlock, or a podSelector, a namespaceSelector or both',
      },
    ],
  },
);

export function policyPeers(meaning: string, peer = repeated(PEER, 'spec.networkPolicy.clients')) {
  const rule = unambiguousRanges(
    `!has(each.ipBlock) || (${isUnambiguous('each.ipBlock.cidr')} && (!has(each.ipBlock.except) || each.ipBlock.except.all(range, ${isUnambiguous('range')})))`,
  );
  return list(meaning, peer, { itemsMax: PEERS_MAX, rules: [rule] });
}

export const NETWORK_POLICY = record(
  'Restricts connections to the replicas. The network plugin must enforce NetworkPolicies.',
  {
    enabled: defaulted(
      boolean(
        'Whether the operator creates a NetworkPolicy. The policy lets the replicas connect to each ' +
          'other. It also lets the operator and the sources in networkPolicy.monitors connect to the admin ' +
          'port.',
      ),
      true,
    ),
    clients: optional(
      policyPeers(
        'The sources that may connect to the client ports, in the format of the "from" list of a NetworkPolicy. By default, all sources are allowed. An empty list leaves only the cluster\'s own pods.',
        PEER,
      ),
    ),
    monitors: optional(
      policyPeers(
        'The sources that may connect to the admin port to read metrics. The operator is always allowed. ' +
          'By default, a pod in any namespace is allowed if its app.kubernetes.io/name label is ' +
          'prometheus, prometheus-agent, vmagent, alloy or alloy-metrics.',
      ),
    ),
  },
);
