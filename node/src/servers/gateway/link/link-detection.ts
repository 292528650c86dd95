/** Recognizes a gateway by the first bytes of its connection. */
import {
  encodeLinkRequest,
  type LinkRequest,
  parseLinkRequest,
} from '../../../../lib/gateway-protocol/handshake.ts';
import { LINK_REQUEST_BYTES_MAX } from './limits.ts';

const PREFIX = '*5\r\n$9\r\nPXKV.LINK\r\n';
const ARGUMENTS = /^\$\d+\r\n(.*)\r\n\$\d+\r\n(.*)\r\n\$\d+\r\n(.*)\r\n\$\d+\r\n(.*)\r\n/;

export type Detection =
  | { readonly kind: 'client' }
  | { readonly kind: 'incomplete' }
  | { readonly kind: 'invalid'; readonly problem: string }
  | { readonly kind: 'link'; readonly request: LinkRequest; readonly bytes: number };

const MALFORMED: Detection = {
  kind: 'invalid',
  problem: `PXKV.LINK must be followed by four bulk strings, within ${LINK_REQUEST_BYTES_MAX} bytes`,
};

export function detectLink(input: Buffer): Detection {
  const text = input.latin1Slice(0, Math.min(input.length, LINK_REQUEST_BYTES_MAX));
  if (!text.startsWith(PREFIX)) return { kind: PREFIX.startsWith(text) ? 'incomplete' : 'client' };
  const match = ARGUMENTS.exec(text.slice(PREFIX.length));
  if (match === null) return text.length < LINK_REQUEST_BYTES_MAX ? { kind: 'incomplete' } : MALFORMED;
  const request = parseLinkRequest(match.slice(1));
  if (typeof request === 'string') return { kind: 'invalid', problem: request };
  const encoded = encodeLinkRequest(request);
  return text.startsWith(encoded) ? { kind: 'link', request, bytes: encoded.length } : MALFORMED;
}
