/**
 * A process that only takes part in a leader election, for tests that suspend, resume and kill whole
 * processes. It prints `leading` when it becomes the leader, and exits when it loses leadership or receives a
 * signal.
 *
 *     node candidate.ts NAMESPACE IDENTITY LEASE_MS
 */
import { apiServerFromEnvironment } from '../src/kube/kubeconfig.ts';
import { HttpTransport } from '../src/kube/http-transport.ts';
import { KubeApi } from '../src/kube/kube-api.ts';
import { LeaderElection } from '../src/kube/leader-election.ts';

const [namespace = '', identity = '', lease = ''] = process.argv.slice(2);
const leaseMs = Number(lease);
const transport = new HttpTransport({
  access: apiServerFromEnvironment(),
  userAgent: 'paxoskv-candidate/test',
  observer: () => {},
});
const election = new LeaderElection({
  api: new KubeApi({ transport, fieldManager: 'candidate', requestTimeoutMs: leaseMs / 3 }),
  lease: { namespace, name: 'candidates' },
  identity,
  onLost: (reason) => {
    console.error(reason);
    process.exit(1);
  },
  observer: () => {},
  timing: { leaseMs, renewDeadlineMs: (leaseMs * 2) / 3, retryMs: (leaseMs * 2) / 15 },
});

process.on('SIGTERM', () => {
  void election.stop().then(() => process.exit(0));
});
election.start();
console.log('started');
await election.acquired();
console.log('leading');
