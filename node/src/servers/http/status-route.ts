/** `GET /v1/replica`: what a client needs to choose a replica. The admin port has the whole status. */
import type { Express } from 'express';
import { replicaText } from '../../paxos/ballot.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import { PAXOSKV_VERSION } from '../../../lib/release.ts';
import { sendJson } from './transport/responses.ts';
import { onlyMethods } from './transport/routes.ts';

export function addStatusRoute(routes: Express, replica: ReplicaApi): void {
  routes
    .route('/v1/replica')
    .get((_request, response) => {
      const { id, role, leader, ready, revision, replication } = replica.status();
      const ids = { id: replicaText(id), leader: leader === undefined ? null : replicaText(leader) };
      const clusterRole = replication?.role;
      sendJson(response, 200, { ...ids, release: PAXOSKV_VERSION, role, ready, revision, clusterRole });
    })
    .all(onlyMethods('GET', 'HEAD'));
}
