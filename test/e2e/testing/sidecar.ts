/** The sample of an application that has a gateway as its sidecar. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { load } from 'js-yaml';
import { NODE_IMAGE } from '../../../scripts/kubernetes/images.ts';

export const SIDECAR_SAMPLE = path.join(
  import.meta.dirname,
  '../../../manifests/samples/applications/gateway-sidecar.yaml',
);

/** Returns the sidecar, and the environment of the application, which defines `REDIS_URL`. */
export function sidecarSample(): Readonly<Record<'initContainers' | 'env', readonly object[]>> {
  const sample = load(readFileSync(SIDECAR_SAMPLE, 'utf8').replace(/paxoskv\/node:\S+/, NODE_IMAGE)) as {
    spec: { template: { spec: { initContainers: object[]; containers: [{ env: object[] }] } } };
  };
  const { initContainers, containers } = sample.spec.template.spec;
  return { initContainers, env: containers[0].env };
}
