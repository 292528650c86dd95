/** The subcommands of CLIENT for client-side caching. */
import { quotable, SYNTAX_ERROR } from '../../../kv/error-replies.ts';
import { ErrorReply, MapReply, OK, SetReply } from '../../../../lib/redis/reply.ts';
import { PREFIX_BYTES_MAX, PREFIXES_MAX } from '../../../pubsub/limits.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import { ClientTracking } from '../client/client-tracking.ts';
import type { TrackingMode, TrackingOptions } from '../client/push-modes.ts';
import type { Caller } from '../client/caller.ts';
import type { Subcommand } from './connection-command.ts';
import { subcommand } from './connection-command.ts';
import { ArgumentReader, flag, refuse, integerArgument } from '../../../kv/declaration/argument-reader.ts';

export const TRACKING_SUBCOMMANDS: readonly Subcommand[] = [
  subcommand({
    syntax: 'TRACKING (ON|OFF) [REDIRECT id] [BCAST] [PREFIX prefix ...] [OPTIN] [OPTOUT] [NOLOOP]',
    summary: 'Get invalidations for the keys that this client may have cached',
    run: switchTracking,
  }),
  subcommand({
    syntax: 'CACHING (YES|NO)',
    summary: 'Choose whether the keys of the next command are tracked, in OPTIN or OPTOUT mode',
    shard: 'any',
    run: caching,
  }),
  subcommand({
    syntax: 'GETREDIR',
    summary:
      'Return the id of the client that invalidations are redirected to, 0 if none, or -1 if tracking is off',
    run: ({ client }) => client.tracking?.options.redirect ?? -1,
  }),
  subcommand({
    syntax: 'TRACKINGINFO',
    summary: 'Return the tracking settings of this client',
    run: trackingInfo,
  }),
];

const SWITCH_OFF_FIRST =
  'before disabling tracking for this client, and then re-enabling it with a different mode.';

interface Request {
  readonly isBroadcast: boolean;
  readonly optsIn: boolean;
  readonly optsOut: boolean;
  readonly noLoop: boolean;
  readonly prefixes: string[];
  readonly redirect: number;
}

function switchTracking(caller: Caller, args: readonly string[]): ClientReply {
  const { client } = caller;
  const request = parseRequest(caller, args);
  const state = args[1]?.toLowerCase();
  if (state === 'off') client.tracking?.end();
  if (state !== 'on') return state === 'off' ? OK : SYNTAX_ERROR;
  const { noLoop, prefixes, redirect } = request;
  const present = client.tracking?.prefixes ?? [];
  const refusal = refuseMode(request, client.tracking?.options.mode) ?? refusePrefixes(prefixes, present);
  if (refusal !== undefined) return new ErrorReply(`ERR ${refusal}`);
  const mode = modeOf(request);
  if (mode === 'bcast' && prefixes.length === 0 && !present.includes('')) prefixes.push('');
  client.tracking ??= new ClientTracking(caller);
  client.tracking.configure({ mode, noLoop, redirect }, prefixes);
  return OK;
}

function parseRequest({ client, server }: Caller, args: readonly string[]): Request {
  const prefixes: string[] = [];
  let redirect = 0;
  const { BCAST, OPTIN, OPTOUT, NOLOOP } = new ArgumentReader(args, 2).options({
    BCAST: flag,
    OPTIN: flag,
    OPTOUT: flag,
    NOLOOP: flag,
    PREFIX: (reader) => prefixes.push(reader.next()),
    REDIRECT: (reader) => {
      const text = reader.next();
      if (redirect !== 0) refuse(new ErrorReply('ERR A client can only redirect to a single other client'));
      redirect = Number(integerArgument(text));
      const isLocal = client.forwardInvalidation === undefined;
      if (isLocal && !server.clients.has(redirect) && !server.replica.broker.redirects.has(redirect))
        refuse(new ErrorReply('ERR The client ID you want redirect to does not exist'));
    },
  });
  return {
    isBroadcast: BCAST ?? false,
    optsIn: OPTIN ?? false,
    optsOut: OPTOUT ?? false,
    noLoop: NOLOOP ?? false,
    prefixes,
    redirect,
  };
}

function modeOf({ isBroadcast, optsIn, optsOut }: Request): TrackingOptions['mode'] {
  if (isBroadcast) return 'bcast';
  if (optsIn) return 'optin';
  return optsOut ? 'optout' : 'default';
}

function refuseMode(
  { isBroadcast, optsIn, optsOut, prefixes }: Request,
  present: TrackingOptions['mode'] | undefined,
): string | undefined {
  if (!isBroadcast && prefixes.length > 0) return 'PREFIX option requires BCAST mode to be enabled';
  if (present !== undefined && (present === 'bcast') !== isBroadcast)
    return `You can't switch BCAST mode on/off ${SWITCH_OFF_FIRST}`;
  if (isBroadcast && (optsIn || optsOut)) return 'OPTIN and OPTOUT are not compatible with BCAST';
  if (optsIn && optsOut) return "You can't specify both OPTIN mode and OPTOUT mode";
  const isSwitch = (optsIn && present === 'optout') || (optsOut && present === 'optin');
  return isSwitch ? `You can't switch OPTIN/OPTOUT mode ${SWITCH_OFF_FIRST}` : undefined;
}

function refusePrefixes(given: readonly string[], present: readonly string[]): string | undefined {
  if (given.length + present.length > PREFIXES_MAX)
    return `too many prefixes: the limit is ${PREFIXES_MAX} for a client`;
  for (const [index, prefix] of given.entries()) {
    if (prefix.length > PREFIX_BYTES_MAX) return `prefix is longer than ${PREFIX_BYTES_MAX} bytes`;
    const overlaps = (other: string): boolean => other.startsWith(prefix) || prefix.startsWith(other);
    const existing = present.find(overlaps);
    const other = existing ?? given.slice(index + 1).find(overlaps);
    if (other === undefined) continue;
    const which = existing === undefined ? 'another provided' : 'an existing';
    return `Prefix '${quotable(prefix)}' overlaps with ${which} prefix '${quotable(other)}'. Prefixes for a single client must not overlap.`;
  }
  return undefined;
}

function caching({ client: { tracking } }: Caller, args: readonly string[]): ClientReply {
  if (tracking === undefined) {
    return new ErrorReply(
      'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
    );
  }
  const answer = args[1]?.toUpperCase();
  if (answer !== 'YES' && answer !== 'NO') return SYNTAX_ERROR;
  const mode = answer === 'YES' ? 'optin' : 'optout';
  if (tracking.options.mode !== mode) {
    return new ErrorReply(
      `ERR CLIENT CACHING ${answer} is only valid when tracking is enabled in ${mode.toUpperCase()} mode.`,
    );
  }
  tracking.isException = true;
  return OK;
}

function trackingInfo({ client: { tracking } }: Caller): ClientReply {
  return new MapReply([
    ['flags', new SetReply(tracking === undefined ? ['off'] : flagsOf(tracking))],
    ['redirect', tracking?.options.redirect ?? -1],
    ['prefixes', tracking?.prefixes.toSorted() ?? []],
  ]);
}

function flagsOf({ options: { mode, noLoop }, isException, isRedirectBroken }: TrackingMode): string[] {
  const flags = mode === 'default' ? ['on'] : ['on', mode];
  if (isException) flags.push(mode === 'optin' ? 'caching-yes' : 'caching-no');
  if (noLoop) flags.push('noloop');
  if (isRedirectBroken) flags.push('broken_redirect');
  return flags;
}
