/**
 * Applies the settings in the spec to the cluster. The leader reports its current managed settings, and the
 * operator sends a request only if they differ from the spec. This also replaces the settings of a restored
 * backup.
 */
import { isDeepStrictEqual } from 'node:util';
import { CROSS_SLOT_SETTING, PIPELINE_ORDER_SETTING } from '../../../node/lib/sharding/gateway-settings.ts';
import type { ReplicaReport } from '../plan/observed.ts';
import { ReplicaFailure } from '../replica-client/replica-client.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { wholeUnits } from '../resource/quantity.ts';
import { SETTINGS_MESSAGE_CHARACTERS_MAX, type SettingsStatus } from '../resource/status/settings.ts';

type Spec = Pick<PaxosCluster['spec'], 'databases' | 'engine' | 'routing'>;
type Settings = Readonly<Record<string, string>>;

const JSON_AND_SEARCH_SETTING = 'json-and-search';
const UNCONFIRMED_POPS_SETTING = 'unconfirmed-pops';

/** Returns the values by their names in `CONFIG SET`, in the form in which the replicas report them. */
export function managedSettingsOf({ databases = {}, engine, routing = {} }: Spec): Settings {
  const entries = [
    ['maxmemory', bytesOf(engine.dataQuota)],
    ['databases', databases.count],
    ['maxmemory-policy', databases.evictionPolicy],
    ['maxmemory-samples', databases.evictionSamples],
    [JSON_AND_SEARCH_SETTING, yesOrNo(databases.jsonAndSearch)],
    [PIPELINE_ORDER_SETTING, routing.pipelineOrder],
    [CROSS_SLOT_SETTING, routing.crossSlotCommands],
    ...(databases.overrides ?? []).flatMap(({ index, quota, evictionPolicy, unconfirmedPops }) => [
      [`db${index}-maxmemory`, bytesOf(quota)] as const,
      [`db${index}-maxmemory-policy`, evictionPolicy] as const,
      [`db${index}-${UNCONFIRMED_POPS_SETTING}`, unconfirmedPops] as const,
    ]),
  ] as const;
  return Object.fromEntries(
    entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])),
  );
}

/** Returns undefined if the status has nothing to say. */
export async function applySettings(
  spec: Spec,
  { managedSettings: reported = {} }: Pick<ReplicaReport, 'managedSettings'>,
  send: (settings: Settings) => Promise<void>,
): Promise<SettingsStatus | undefined> {
  const wanted = managedSettingsOf(spec);
  try {
    if (!isDeepStrictEqual(wanted, reported)) await send(wanted);
    return (spec.databases ?? spec.routing) === undefined ? undefined : { ready: true };
  } catch (error) {
    if (!(error instanceof ReplicaFailure)) throw error;
    const message = `the settings could not be changed: ${error.message}`;
    return { ready: false, message: message.slice(0, SETTINGS_MESSAGE_CHARACTERS_MAX) };
  }
}

function yesOrNo(value: boolean | undefined): string | undefined {
  if (value === undefined) return undefined;
  return value ? 'yes' : 'no';
}

function bytesOf(quantity: string | undefined): bigint | undefined {
  return quantity === undefined ? undefined : wholeUnits(quantity);
}
