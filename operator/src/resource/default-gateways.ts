/**
 * Decides whether a cluster has gateways, and whether its Secrets lead to them. The CRD cannot hold these
 * defaults, because they depend on the past: the applications of an existing cluster must keep working.
 */
import assert from 'node:assert/strict';
import type { PaxosCluster } from './paxos-cluster.ts';
import { parse } from './schema/parse.ts';
import { GATEWAY, GATEWAY_RULES, type GatewaySpec } from './spec/gateway.ts';

interface History {
  readonly clusterId?: string | undefined;
  readonly gatewaysByDefault?: boolean | undefined;
}

/** False for a cluster of an earlier release, until it has a new image. */
export function hasGatewaysByDefault({ gatewaysByDefault, clusterId }: History): boolean {
  return gatewaysByDefault === true || clusterId === undefined;
}

/** Unlike `hasGatewaysByDefault`, this changes together with the image, so that the pods restart only once. */
export function keepsEarlierPods({ spec, status }: Pick<PaxosCluster, 'spec' | 'status'>): boolean {
  return !hasGatewaysByDefault(status) && spec.image === (status.workingImage ?? spec.image);
}

/**
 * In the result, `spec.gateway` is set exactly if the cluster has gateways. Its `bind` is undefined only
 * while the Secrets wait for every node to have one.
 */
export function withDefaultGateways<Cluster extends PaxosCluster>(cluster: Cluster): Cluster {
  const { gateway: given, ...others } = cluster.spec;
  const { status } = cluster;
  // Release 0.6.0 records only `started`. Applications rely on a binding even after the spec has lost `bind`.
  const wasBound = (status.gateway?.bound ?? status.gateway?.started) === true;
  const isDefault = hasGatewaysByDefault(status) && others.shardOf === undefined;
  if (!(given?.enabled ?? (given !== undefined || isDefault || wasBound)))
    return { ...cluster, spec: others };
  const gateway = given ?? defaultSettings();
  const canStart = GATEWAY_RULES.every((rule) => rule.holds({ ...others, gateway }));
  const isNew = status.clusterId === undefined;
  // To be bound, gateways restart with other tolerations. A pinned image is meant to prevent restarts.
  const mayBindLater = isDefault && gateway.image === undefined;
  const bind = gateway.bind ?? (wasBound || (isNew && canStart) ? true : mayBindLater ? undefined : false);
  return { ...cluster, spec: { ...others, gateway: { ...gateway, ...(bind !== undefined && { bind }) } } };
}

function defaultSettings(): GatewaySpec {
  const parsed = parse(GATEWAY, {}, 'spec.gateway');
  assert.ok(parsed.kind === 'parsed', 'the defaults of the gateways are valid');
  return parsed.value;
}
