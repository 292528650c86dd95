/** Prints events, status and logs after a story has failed. */
import { kubectl } from '../../testing/api-server.ts';

/** The number of lines to print for each pod. */
const LOG_LINES = 60;

export async function printEvidence(namespace: string): Promise<void> {
  const show = async (...args: string[]): Promise<void> => {
    // A request for the logs of a pod on a failed node gets no response.
    const { stdout, stderr } = await kubectl(['--namespace', namespace, '--request-timeout=5s', ...args]);
    console.log(`\n$ kubectl ${args.join(' ')}\n${stdout}${stderr}`.trimEnd());
  };
  await show('get', 'paxoscluster,statefulsets,pods,pvc,services,pdb,endpointslices', '-o', 'wide');
  await show(
    'get',
    'paxoscluster',
    '-o',
    'jsonpath={range .items[*]}{.metadata.name}{" "}{.spec}{"\\n"}{.status}{"\\n"}{end}',
  );
  await show('get', 'events', '--sort-by=.metadata.creationTimestamp');
  // Pods without a node have no logs.
  const ran = ['get', 'pods', '--field-selector=spec.nodeName!=', '-o', 'name'];
  const { stdout } = await kubectl(['--namespace', namespace, ...ran]);
  for (const pod of stdout.trim().split('\n').filter(Boolean)) {
    await show('logs', pod, '--all-containers', `--tail=${LOG_LINES}`, '--prefix');
    await show('logs', pod, '--all-containers', `--tail=${LOG_LINES}`, '--prefix', '--previous');
  }
}
