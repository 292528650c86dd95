/** Describes the gateways whose pipelines are slowed down. They report to the replicas of shard 0. */
import { PIPELINE_ORDER_SETTING } from './gateway-settings.ts';

/** A message names this many gateways. */
const NAMED_MAX = 3;

export const PIPELINE_ORDER_FIELD = 'spec.routing.pipelineOrder';

export function slowedGatewaysOf(
  statuses: readonly { readonly slowedGateways?: readonly string[] }[],
): string[] {
  return [...new Set(statuses.flatMap(({ slowedGateways = [] }) => slowedGateways))].toSorted();
}

/** Without names, the text stays the same while gateways come and go. */
export function slowedText(names: readonly string[], setting = PIPELINE_ORDER_SETTING): string {
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '';
  const where =
    names.length === 0
      ? 'gateways'
      : `the gateway${names.length > 1 ? 's' : ''} ${names.slice(0, NAMED_MAX).join(', ')}${more}`;
  return `Pipelines through ${where} are slowed, because ${setting} is connection, which waits at each change of shard.`;
}

export function slowedRemedy(setting = PIPELINE_ORDER_SETTING): string {
  return `Set ${setting} to slot if no application needs the order between hash slots.`;
}

export function slowedNote(names: readonly string[], setting = PIPELINE_ORDER_SETTING): string {
  return `${slowedText(names, setting)} ${slowedRemedy('it')}`;
}
