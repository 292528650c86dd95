/** Opens what the ports need before they admit anyone: the credentials, and shares of the open file limit. */
import { descriptorsMax } from '../../../lib/net/descriptor-limit.ts';
import { PORT_NAMES } from '../../../lib/tls/plaintext-connections.ts';
import { registerPlaintextMetrics } from '../../observe/plaintext-metrics.ts';
import { type Credentials, openCredentials } from '../options/credentials.ts';
import type { Options } from '../options/options.ts';
import { type DescriptorShares, shareDescriptors } from './descriptors.ts';
import type { Events } from './events.ts';
import type { Exit } from './exit.ts';
import type { Monitor } from './monitor.ts';
import { logPlaintextConnections } from './plaintext-notices.ts';

export interface Access extends Credentials {
  readonly descriptors: DescriptorShares;
}

/** Ends the process if a file is invalid or the open file limit is too low. */
export function openAccess(options: Options, monitor: Monitor, { notice }: Events, exit: Exit): Access {
  const credentials = exit.validOrEnd(() =>
    openCredentials(
      options.access,
      (text, isValid) => notice(isValid ? 'file-read-again' : 'file-refused', text),
      options.sentinel?.passwordFile,
    ),
  );
  const { tls } = credentials;
  monitor.attachTls(tls);
  if (tls?.plaintext !== undefined) {
    registerPlaintextMetrics(monitor.metrics.registry, PORT_NAMES, tls.plaintext);
    logPlaintextConnections(tls.plaintext, (text) => notice('tls', text));
  }
  return { ...credentials, descriptors: exit.validOrEnd(() => shareDescriptors(descriptorsMax())) };
}
