/**
 * Selectors for metrics that other operators export under the same names: they select our controller by its
 * name.
 */
import { ofOperator, type Select } from '../panels/label-selectors.ts';

const CONTROLLER = 'paxoscluster';

/** Metrics with the names of controller-runtime. */
export const ofController: Select = (metric) =>
  ofOperator(`controller_runtime_${metric}`, `controller="${CONTROLLER}"`);

/** Metrics with the names of its work queue. */
export const ofQueue: Select = (metric) => ofOperator(`workqueue_${metric}`, `name="${CONTROLLER}"`);

/** Failed requests. Conflicts and missing objects are a normal part of reconciling. */
export const FAILED = 'code!~"2..|404|409"';
