/** Limits connections to the replicas. */
import { boolean, defaulted, list, optional, record, required, text } from '../schema/description.ts';
import { LABEL_SELECTOR } from './selectors.ts';

const PEERS_MAX = 16;
const EXCEPTIONS_MAX = 16;
/** The longest IPv6 range. */
const CIDR_CHARACTERS_MAX = 43;

/** A rough check. The API server validates ranges completely. */
const CIDR =
  /^([0-9]{1,3}([.][0-9]{1,3}){3}[/]([0-9]|[12][0-9]|3[0-2])|[0-9a-f:.]*:[0-9a-f:.]*[/][0-9]{1,3})$/;

export function cidr(meaning: string) {
  return text(meaning, {
    charactersMax: CIDR_CHARACTERS_MAX,
    rules: [
      {
        cel: 'isCIDR(self)',
        holds: (value) => CIDR.test(value),
        must: 'must be a CIDR range, such as 10.0.0.0/8 or fd00::/8',
      },
    ],
  });
}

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

export function policyPeers(meaning: string) {
  return list(meaning, PEER, { itemsMax: PEERS_MAX });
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
