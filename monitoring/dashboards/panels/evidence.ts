/** Queries that have a result only while a source of metrics works. They tell a true 0 from missing data. */
import { ofClusters, ofOperator, ofPods } from './label-selectors.ts';

export const POD_RESPONDS: string = ofPods('paxoskv_has_leader');
export const CLUSTER_RESPONDS: string = ofClusters('paxoskv_has_leader');
/** The leader itself may be out of Prometheus's reach. */
export const LEADER_IS_KNOWN: string = `${CLUSTER_RESPONDS} == 1`;
export const POD_KNOWS_LEADER: string = `${POD_RESPONDS} == 1`;
export const LEADER_RESPONDS: string = `${ofClusters('paxoskv_is_leader')} == 1`;

export const OPERATOR_RESPONDS: string = ofOperator('leader_election_master_status');
export const OPERATOR_LEADS: string = `${OPERATOR_RESPONDS} == 1`;
