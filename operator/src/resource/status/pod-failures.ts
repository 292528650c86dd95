/** The last failure of each pod. */
import { integer, list, record, required, text, time } from '../schema/description.ts';

const PODS_MAX = 64;
const name = (meaning: string) => required(text(meaning, { charactersMax: 253 }));

const POD_FAILURE = record('The most recent container failure in a pod.', {
  pod: name('The name of the pod.'),
  container: name('The name of the container.'),
  reason: name('The reason that the kubelet reports, such as OOMKilled or Error.'),
  exitCode: required(integer('The exit code.', { min: -(2 ** 31), max: 2 ** 31 - 1 })),
  time: required(time('When the container terminated.')),
});

export const POD_FAILURES = list('The last container failure, if any, of each existing pod.', POD_FAILURE, {
  itemsMax: PODS_MAX,
  keys: ['pod'],
});
