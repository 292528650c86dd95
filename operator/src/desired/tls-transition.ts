/**
 * Chooses the TLS settings of the pod template, so that a new pod can talk to every pod that still runs,
 * however quickly the spec changes. A pod without TLS and one that requires it cannot, so the template goes
 * from one to the other through settings that accept both, and stays there until all pods have them.
 */
import type { TlsSettings } from './tls-settings.ts';

/** Undefined stands for no TLS. */
type Settings = TlsSettings | undefined;

export interface TlsSituation {
  readonly wanted: Settings;
  readonly template: Settings;
  readonly pods: readonly Settings[];
  /** No pod is missing from `pods`, and none can still be created from an earlier template. */
  readonly isComplete: boolean;
  /** Why pods could not use the wanted Secrets, or could not talk to pods that use other ones. */
  readonly certificateObstacle: TlsObstacle | undefined;
  /** Why gateways could not reach pods that accept only the wanted protocol. */
  readonly gatewayObstacle?: TlsObstacle | undefined;
}

export interface TlsObstacle {
  readonly message: string;
  readonly needsPerson: boolean;
}

export interface TlsChoice {
  readonly settings: Settings;
  /** Why the template stays as it is. */
  readonly obstacle?: TlsObstacle;
}

export function chooseTls(situation: TlsSituation): TlsChoice {
  const { template, certificateObstacle, gatewayObstacle } = situation;
  const settings = nextSettings(situation);
  const isNewSecret = settings !== undefined && settings.secretName !== template?.secretName;
  const dropsProtocol = template?.allowPlaintext === true && settings?.allowPlaintext !== true;
  const obstacle =
    (isNewSecret ? certificateObstacle : undefined) ?? (dropsProtocol ? gatewayObstacle : undefined);
  return obstacle === undefined ? { settings } : { settings: template, obstacle };
}

function nextSettings({ wanted, template, pods, isComplete }: TlsSituation): Settings {
  const present = [template, ...pods];
  const mustStay = template?.allowPlaintext === true && !isComplete;
  if (wanted !== undefined)
    return { ...wanted, allowPlaintext: wanted.allowPlaintext || mustStay || present.includes(undefined) };
  const strict = present.find((each) => each?.allowPlaintext === false);
  if (strict !== undefined) return { ...(template ?? strict), allowPlaintext: true };
  return mustStay ? template : undefined;
}
