/** The request that turns a connection to the Redis port into a link. */
import { QUORUM_TIMEOUT_MS_MAX } from './limits.ts';

const LINK_VERSION = '1';

/** The reply after which both sides send frames. Any other reply is one line with an error. */
export const LINK_ACCEPTED = '+OK\r\n';

export interface LinkRequest {
  /** The secret of one gateway process: 32 random hexadecimal digits. */
  readonly key: string;
  /** Identifies the gateway in logs: 1 to 255 printable ASCII characters without spaces. */
  readonly name: string;
  /** How long the gateway waits for a quorum. */
  readonly timeoutMs: number;
}

export function encodeLinkRequest({ key, name, timeoutMs }: LinkRequest): string {
  const words = ['PXKV.LINK', LINK_VERSION, key, name, String(timeoutMs)];
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

/** Parses the arguments of `PXKV.LINK`. Returns a description of the problem if they are invalid. */
export function parseLinkRequest(args: readonly string[]): LinkRequest | string {
  const [version = '', key = '', name = '', timeout = ''] = args;
  if (version !== LINK_VERSION) return `the link version must be ${LINK_VERSION}, but is ${quoted(version)}`;
  if (!/^[0-9a-f]{32}$/.test(key)) return 'the key of a gateway must be 32 lower-case hexadecimal digits';
  if (!/^[!-~]{1,255}$/.test(name))
    return `the name of a gateway must be 1 to 255 printable characters without spaces, but is ${quoted(name)}`;
  if (!/^[1-9]\d*$/.test(timeout) || Number(timeout) > QUORUM_TIMEOUT_MS_MAX)
    return `the timeout of a gateway must be 1 to ${QUORUM_TIMEOUT_MS_MAX} ms, but is ${quoted(timeout)}`;
  return { key, name, timeoutMs: Number(timeout) };
}

function quoted(text: string): string {
  return JSON.stringify(text.slice(0, 40));
}
