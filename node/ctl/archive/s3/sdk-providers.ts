/**
 * Keys from the credential providers of the AWS SDK: a web identity, a profile, the endpoint of a container
 * (EKS Pod Identity and ECS), and the instance profile. The SDK reads its settings from `process.env`.
 */
import { devNull } from 'node:os';
import { EXIT } from '../../../lib/cli/exit-code.ts';
import { CommandFailure, isExpected, refused } from '../../../lib/cli/failure.ts';
import { type Environment, variable } from './environment.ts';
import { profileName, signOfProfile } from './profile-files.ts';
import type { Transport } from './transport.ts';

export interface ProviderSettings {
  readonly environment: Environment;
  /** The region of the token service, unless the profile specifies its own. */
  readonly region: string;
  readonly transport: Transport;
}

export interface ProvidedKeys {
  /** The keys, indexed by the names of their environment variables, such as `AWS_ACCESS_KEY_ID`. */
  readonly values: Environment;
  /** 0 for keys from a file, which may change at any time. */
  readonly usableUntilMs: number;
  /** Whether the keys come from the container credentials endpoint or the instance profile. */
  readonly isOfMachine: boolean;
}

/** How the SDK logs that a provider has failed, before it tries the next. Its final error has no cause. */
const PROVIDER_FAILURE = /^@smithy\/property-provider -> (.*)/s;
/** These providers were not set up, so their failure explains nothing. */
const NOT_SET_UP =
  /^(?:Unable to find environment|AWS_PROFILE is set|Skipping SSO|Web identity conf|Profile \S+ (?:did|could) not)/;
/** How the SDK marks keys from a profile or a web identity. */
const OWN_SOURCE = /^CREDENTIALS_(?:PROFILE|PROCESS|ENV_VARS_STS_WEB_ID_TOKEN)/;
const ALL_FAILED = 'Could not load credentials from any providers';
const SOURCES_HINT =
  'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or see docs/operate/backups.md for other credential sources';

/** Throws `CommandFailure`. `hadOwnKeys`: a profile or a web identity has given keys before. */
export async function providedKeys(
  { environment, region, transport }: ProviderSettings,
  hadOwnKeys: boolean,
): Promise<ProvidedKeys> {
  const hasWebIdentity = environment['AWS_WEB_IDENTITY_TOKEN_FILE'] !== undefined;
  // The SDK would fall back to the instance profile, which is another identity.
  if (hasWebIdentity && environment['AWS_ROLE_ARN'] === undefined) {
    throw new CommandFailure(
      EXIT.usage,
      'no keys for S3: AWS_WEB_IDENTITY_TOKEN_FILE is set without AWS_ROLE_ARN',
      'set both, or neither',
    );
  }
  const objection = objectionToMachine(environment, hadOwnKeys);
  // Loading it would slow down the start of every command.
  const { defaultProvider } = await import('@aws-sdk/credential-provider-node');
  const reasons = new Set<string>();
  const note = (line: unknown): void => {
    const [, reason] = PROVIDER_FAILURE.exec(String(line)) ?? [];
    if (reason !== undefined && !NOT_SET_UP.test(reason)) reasons.add(reason.replace(/\.$/, ''));
  };
  // A provider never rereads a credentials file, so each call creates a new provider.
  const provider = defaultProvider({
    ignoreCache: true,
    // In the SDK, a profile takes precedence over a web identity.
    ...(hasWebIdentity ? { filepath: devNull, configFilepath: devNull } : {}),
    roleSessionName: environment['AWS_ROLE_SESSION_NAME'] ?? 'paxoskv',
    parentClientConfig: { region },
    clientConfig: { requestHandler: requestHandler(transport) },
    logger: { debug: note, info: note, warn: note, error: note },
  });
  try {
    const keys = await provider();
    const features = Object.keys(('$source' in keys && keys.$source) || {});
    const isOfMachine = !features.some((name) => OWN_SOURCE.test(name));
    if (isOfMachine && objection !== undefined) throw new Error([objection, ...reasons].join('; '));
    // A credential_process is not started again for each request.
    const isFromProcess = features.includes('CREDENTIALS_PROCESS');
    return {
      values: {
        AWS_ACCESS_KEY_ID: keys.accessKeyId,
        AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
        AWS_SESSION_TOKEN: keys.sessionToken,
      },
      usableUntilMs: keys.expiration?.getTime() ?? (isFromProcess ? Infinity : 0),
      isOfMachine,
    };
  } catch (error) {
    if (isExpected(error) && !('syscall' in error)) throw error;
    throw failureOf(error as Error, [...reasons, ...lastSource(environment)]);
  }
}

/**
 * The SDK falls back to the identity of the machine when the source that the user has set up gives no keys.
 */
function objectionToMachine(environment: Environment, hadOwnKeys: boolean): string | undefined {
  if (environment['AWS_WEB_IDENTITY_TOKEN_FILE'] !== undefined) return 'the web identity provides none';
  if (environment['AWS_ROLE_ARN'] !== undefined)
    return 'AWS_ROLE_ARN is set without AWS_WEB_IDENTITY_TOKEN_FILE';
  const sign = signOfProfile(environment) ?? (hadOwnKeys ? 'it provided keys before' : undefined);
  return (
    sign && `profile ${profileName(environment)} provides none, and no later source is used because ${sign}`
  );
}

/** The SDK does not log why the last of its sources gave no keys. */
function lastSource(environment: Environment): string[] {
  const names = ['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI', 'AWS_CONTAINER_CREDENTIALS_FULL_URI'];
  const container = variable(environment, ...names);
  if (container !== undefined)
    return [
      `the container's endpoint ${container.value} provided none (with EKS Pod Identity, check the agent and the role)`,
    ];
  const isDisabled = (environment['AWS_EC2_METADATA_DISABLED'] ?? 'false') !== 'false';
  return isDisabled ? [] : ['no instance profile was found'];
}

function failureOf(
  error: Error & { $metadata?: { httpStatusCode?: number } },
  reasons: string[],
): CommandFailure {
  const status = error.$metadata?.httpStatusCode;
  if (status === undefined) {
    const why = error.message.startsWith(ALL_FAILED) && reasons.length > 0 ? reasons : [error.message];
    return new CommandFailure(EXIT.usage, `no keys for S3: ${why.join('; ')}`, SOURCES_HINT, {
      cause: error,
    });
  }
  const message = `no keys for S3: the token service returned ${error.name} (${error.message})`;
  if (status >= 500) return new CommandFailure(EXIT.unreachable, message);
  return refused(message, 'check the ARN of the role, and that its trust policy names this identity');
}

interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body?: string | Uint8Array;
}

/**
 * Gives the requests to token services the proxy, the CA and the time limits of those to S3. The endpoints of
 * containers and instances are local, and the SDK reaches them directly.
 */
function requestHandler(transport: Transport): {
  handle(request: SdkRequest): Promise<{ response: object }>;
} {
  return {
    async handle({ method, protocol, hostname, port, path, query, headers, body = '' }) {
      const url = new URL(`${protocol}//${hostname}${port === undefined ? '' : `:${port}`}${path}`);
      url.search = new URLSearchParams(query).toString();
      const answer = await transport.sendToTokenService({ method, url, headers, body: Buffer.from(body) });
      return { response: { statusCode: answer.status, headers: answer.headers, body: answer.body } };
    },
  };
}
