/** The API server's own record of the operator's requests. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Manifest } from '../../testing/helm.ts';

const users = ['system:serviceaccount:paxoskv-system:paxoskv-operator'];

export const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'RequestResponse', users, verbs: ['create', 'update', 'patch'] },
    { level: 'Metadata', users },
  ],
};

export interface AuditedRequest {
  readonly verb: string;
  readonly requestURI: string;
  readonly objectRef?: { readonly resource: string };
  readonly requestObject?: object;
  readonly responseObject?: Manifest;
  readonly responseStatus: { readonly code: number; readonly message?: string };
  readonly annotations?: Readonly<Record<string, string>>;
}

export function operatorRequests(): AuditedRequest[] {
  const file = process.env['PAXOSKV_TEST_AUDIT_LOG'];
  assert.ok(file, 'There is no audit log. Run this test with "npm run test:api-servers -- --all".');
  const completeLines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return completeLines.map((line) => JSON.parse(line) as AuditedRequest);
}
