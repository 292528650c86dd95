/**
 * Keeps a new image from the pods while rolling it out would stop the cluster from serving. Replicas of this
 * release serve no client below `SERVED_VERSION`, and refuse the programs of releases that lack that version.
 * A cluster that is stopped may always change its image, which is the cold upgrade.
 */
import { firstReleaseWith, versionOfRelease } from '../../../node/lib/upgrade/releases.ts';
import { statusMessage } from '../resource/status/message.ts';
import { versionOfTag } from '../resource/working-image.ts';
import type { Step } from './decision.ts';
import { shouldHibernate } from './hibernation.ts';
import type { Observed, ObservedPod, UpgradeHold } from './observed.ts';

/** The cluster version of the previous release. */
export const SERVED_VERSION = 7;
const PREVIOUS_RELEASE = firstReleaseWith(SERVED_VERSION);
/** A cluster with a gateway on every node has too many to name them all. */
const NAMED_GATEWAYS_MAX = 3;

export const IMAGE_HELD = 'ImageHeld';

export interface UpgradeEvidence extends Pick<Observed, 'status' | 'pods' | 'reports' | 'earlierReleases'> {
  readonly wantedImage: string;
  /** `spec.gateway.image`. A replica recognizes a gateway's release only once that has had a connection. */
  readonly gatewayImage?: string | undefined;
  /** The image and the number of pods of the StatefulSet, if it exists. */
  readonly template: { readonly image: string | undefined; readonly podCount: number } | undefined;
  /** Another shard that serves below `SERVED_VERSION`, or at an unknown version. */
  readonly lowShard?: { readonly name: string; readonly version: number | undefined } | undefined;
}

export function isEarlierRelease(release: string | undefined): boolean {
  return (versionOfRelease(release ?? '') ?? Infinity) < SERVED_VERSION;
}

export function upgradeHoldOf(evidence: UpgradeEvidence): UpgradeHold | undefined {
  const { wantedImage, template, lowShard } = evidence;
  const pods = evidence.pods.filter(({ deleting }) => !deleting);
  const image = template?.image ?? pods[0]?.image;
  if (image === undefined) return undefined;
  const isAwake = pods.length > 0 || (template?.podCount ?? 0) > 0;
  const version = versionOf(evidence);
  const isLow = (version ?? 0) < SERVED_VERSION;
  const release = isLow ? earlierReleaseOf(evidence, isAwake) : undefined;
  if (release !== undefined) return { cause: 'release', release, image, wantedImage };
  if (versionOfTag(wantedImage) === SERVED_VERSION) return undefined;
  const serving = isLow && isAwake ? servingImage(evidence, pods, image) : undefined;
  if (serving !== undefined && serving !== wantedImage)
    return { cause: 'version', version, image: serving, wantedImage };
  // The remaining causes only keep an update from starting.
  if (image === wantedImage) return undefined;
  if (lowShard !== undefined)
    return { cause: 'version', version: lowShard.version, shard: lowShard.name, image, wantedImage };
  const isPinnedLow = (versionOfTag(evidence.gatewayImage ?? '') ?? Infinity) < SERVED_VERSION;
  const gateways =
    (isAwake ? earlierGatewaysOf(evidence, pods) : undefined) ?? (isPinnedLow ? [] : undefined);
  return gateways && { cause: 'gateways', gateways, image, wantedImage };
}

/** A follower may lag, and the status is outdated after the restore of an older backup. */
function versionOf({ reports, status }: UpgradeEvidence): number | undefined {
  const own = [...reports.values()].filter(({ cluster }) => cluster === (status.clusterId ?? cluster));
  const recorded = own.some(({ role }) => role === 'leader') ? undefined : status.clusterVersion;
  const known = [recorded, ...own.map(({ clusterVersion }) => clusterVersion)].flatMap((each) => each ?? []);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** A member that does not respond is assumed to run the release with which it last responded. */
function earlierReleaseOf(
  { earlierReleases, reports, status }: UpgradeEvidence,
  isAwake: boolean,
): string | undefined {
  const [reported] = earlierReleases?.values() ?? [];
  const silent = isAwake ? status.members.filter(({ pod = '' }) => !reports.has(pod)) : [];
  return reported ?? silent.map(({ version }) => version).find(isEarlierRelease);
}

/** The image with which the cluster may be serving below `SERVED_VERSION`, if there is one. */
function servingImage(
  { reports, status, wantedImage }: UpgradeEvidence,
  pods: readonly ObservedPod[],
  templateImage: string,
): string | undefined {
  const members = pods.flatMap(({ name, image }) => {
    const report = reports.get(name);
    return report?.cluster === undefined ? [] : [{ image, isPrevious: report.supports === SERVED_VERSION }];
  });
  const previous = members.filter(({ isPrevious }) => isPrevious).map(({ image }) => image);
  // The previous operator may have put the new image into the template already.
  if (previous.length > 0)
    return [wantedImage, templateImage].find((image) => previous.includes(image)) ?? previous[0];
  if (members.some(({ image }) => image === templateImage)) return undefined;
  // Nothing tells the release. An image that has never worked, such as one with a typo, can be corrected.
  const mayServe =
    status.workingImage === templateImage ||
    pods.some(({ ready, running }) => ready || (running && status.clusterId !== undefined));
  return mayServe ? templateImage : undefined;
}

/** A gateway may use a single replica, so the hold ends only when all of them report none. */
function earlierGatewaysOf(
  { reports, status }: UpgradeEvidence,
  pods: readonly ObservedPod[],
): string[] | undefined {
  const names = new Set([...reports.values()].flatMap(({ earlierGateways = [] }) => earlierGateways));
  const wasHeld = status.conditions.some(({ reason }) => reason === 'GatewaysTooOld');
  const isUncertain = reports.size === 0 || pods.some(({ name, ready }) => ready && !reports.has(name));
  return names.size > 0 || (wasHeld && isUncertain) ? [...names].toSorted() : undefined;
}

/** The operator cannot read the replicas of an earlier release, so all that it may do is to stop them. */
export function isLeftAlone(observed: Observed): boolean {
  return observed.upgradeHold?.cause === 'release' && !shouldHibernate(observed);
}

/** Says why the pods keep their image, and what to do. */
export function explainHold({ upgradeHold: hold, spec, status, documentation }: Observed): Step | undefined {
  if (hold === undefined) return undefined;
  const cold =
    'set spec.hibernated to true, wait for the condition Hibernated, change spec.image, and remove spec.hibernated';
  const see = `See ${documentation}/operate/older-data.md`;
  const kept = `the pods keep ${hold.image} instead of ${hold.wantedImage}, because`;
  if (hold.cause === 'release' && status.recovery?.done === false)
    return stuck(
      'ReleaseUnsupported',
      `the cluster runs release ${hold.release}, which this operator cannot manage, and its recovery is unfinished. Finish the recovery with the operator of release ${PREVIOUS_RELEASE}. ${see}`,
    );
  if (hold.cause === 'release')
    return stuck(
      'ReleaseUnsupported',
      `the cluster runs release ${hold.release}, which this operator cannot manage, so it changes nothing. Upgrade it cold: ${cold}. If the cluster must not stop, upgrade it with the operator and the image of release ${PREVIOUS_RELEASE} first. ${see}`,
    );
  if (hold.cause === 'gateways') {
    const names = hold.gateways.slice(0, NAMED_GATEWAYS_MAX).join(', ');
    return stuck(
      'GatewaysTooOld',
      `${kept} newer replicas would refuse the gateways of a release before ${PREVIOUS_RELEASE}${names === '' ? '' : `, such as ${names}`}. Change or remove spec.gateway.image`,
    );
  }
  const subject = hold.shard ?? 'the cluster';
  if (hold.version === undefined) {
    const message = `${kept} the version of ${subject} is unknown, and newer replicas serve no client below version ${SERVED_VERSION}. Make its replicas respond to the operator, or upgrade it cold: ${cold}`;
    return { reason: IMAGE_HELD, message: statusMessage(message), actions: [] };
  }
  const cause = `${kept} ${subject} uses version ${hold.version}, and newer replicas serve no client below version ${SERVED_VERSION}`;
  if (spec.clusterVersion === SERVED_VERSION && (spec.maxClusterVersion ?? Infinity) >= SERVED_VERSION) {
    const message = `${cause}. The update starts when the version has risen: see the condition UpgradeFinished`;
    return { reason: IMAGE_HELD, message: statusMessage(message), actions: [] };
  }
  return stuck(
    IMAGE_HELD,
    `${cause}. Set spec.clusterVersion to ${SERVED_VERSION} and remove spec.engine.maxClusterVersion, for a standby also on its primary. The update then starts by itself. ${see}`,
  );
}

function stuck(reason: Step['reason'], text: string): Step {
  const message = statusMessage(text);
  return { reason, message, actions: [], needsPerson: true, event: { type: 'Warning', reason, message } };
}
