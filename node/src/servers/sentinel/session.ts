/** The state of one client of the Sentinel port, and the commands that it may send. It does no I/O. */
import type { Secret } from '../../auth/secret.ts';
import type { SecretFile } from '../../auth/secret-file.ts';
import { DEFAULT_USER } from '../../kv/acl/users.ts';
import { wrongArity } from '../../kv/declaration/command.ts';
import { quotable, SYNTAX_ERROR } from '../../kv/error-replies.ts';
import { ErrorReply, OK, Status } from '../../../lib/redis/reply.ts';
import { refuseName } from '../resp/commands/client-name.ts';
import {
  HELLO_FIRST,
  helloReply,
  NO_PASSWORD_SET,
  readHello,
  WRONG_PASSWORD,
} from '../resp/commands/handshake.ts';
import { type ClientReply, type Protocol, Verbatim } from '../resp/wire/client-reply.ts';
import { infoText, sentinelReply, type SentinelState } from './sentinel-command.ts';
import { Subscriptions } from './subscriptions.ts';

export interface SessionContext {
  readonly id: number;
  readonly passwords: Pick<SecretFile, 'match'> | undefined;
  readonly state: () => SentinelState;
  readonly onWrongPassword: () => void;
}

interface Command {
  /** The minimum and maximum number of arguments. */
  readonly arity: readonly [number, number];
  readonly run: (session: Session, args: readonly string[]) => ClientReply;
}

const ANY = Number.POSITIVE_INFINITY;
const NO_AUTH = new ErrorReply('NOAUTH Authentication required.');
const BEFORE_AUTHENTICATION = new Set(['auth', 'hello', 'quit']);
const WHILE_SUBSCRIBED = new Set(['subscribe', 'psubscribe', 'unsubscribe', 'punsubscribe', 'ping', 'quit']);

const COMMANDS: ReadonlyMap<string, Command> = new Map<string, Command>([
  ['sentinel', { arity: [1, ANY], run: ({ context }, args) => sentinelReply(context.state(), args) }],
  ['info', { arity: [0, ANY], run: ({ context }, args) => new Verbatim(infoText(context.state(), args)) }],
  ['role', { arity: [0, 0], run: ({ context }) => ['sentinel', [context.state().name]] }],
  ['ping', { arity: [0, 1], run: ping }],
  ['hello', { arity: [0, ANY], run: hello }],
  ['auth', { arity: [1, 2], run: auth }],
  ['client', { arity: [1, ANY], run: client }],
  ['quit', { arity: [0, ANY], run: quit }],
  ['subscribe', { arity: [1, ANY], run: ({ subscriptions }, args) => subscriptions.add('', args) }],
  ['psubscribe', { arity: [1, ANY], run: ({ subscriptions }, args) => subscriptions.add('p', args) }],
  ['unsubscribe', { arity: [0, ANY], run: ({ subscriptions }, args) => subscriptions.remove('', args) }],
  ['punsubscribe', { arity: [0, ANY], run: ({ subscriptions }, args) => subscriptions.remove('p', args) }],
]);

export class Session {
  readonly context: SessionContext;
  readonly subscriptions = new Subscriptions();
  protocol: Protocol = 2;
  name = '';
  /** The `LIB-NAME` that the client has given with `CLIENT SETINFO`. */
  library = '';
  /** The password that the client has given. */
  secret: Secret | undefined;
  hasQuit = false;

  constructor(context: SessionContext) {
    this.context = context;
  }

  get isAuthenticated(): boolean {
    return this.context.passwords === undefined || this.secret !== undefined;
  }

  /** In RESP2, a subscriber could not tell most replies from messages. */
  get isRestricted(): boolean {
    return this.protocol === 2 && this.subscriptions.count > 0;
  }

  /** Whether this is a connection that ioredis opens for its option `failoverDetector`. */
  get isFailoverDetector(): boolean {
    return this.library.startsWith('ioredis') && this.subscriptions.isOnly('+switch-master');
  }

  execute(given: string, args: readonly string[]): ClientReply {
    const name = given.toLowerCase();
    const command = COMMANDS.get(name);
    if (command === undefined) {
      return new ErrorReply(
        `ERR unknown command '${quotable(given)}': this is the Sentinel port; send other commands to the Redis port`,
      );
    }
    if (args.length < command.arity[0] || args.length > command.arity[1]) return wrongArity(name);
    if (!this.isAuthenticated && !BEFORE_AUTHENTICATION.has(name)) return NO_AUTH;
    if (this.isRestricted && !WHILE_SUBSCRIBED.has(name)) {
      return new ErrorReply(
        `ERR Can't execute '${name}': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT are allowed in this context`,
      );
    }
    return command.run(this, args);
  }

  /** The only user is `default`. After a failed attempt, an authenticated client stays authenticated. */
  logIn(user: string, password: string): boolean {
    const { passwords, onWrongPassword } = this.context;
    const secret = passwords?.match(password);
    const isRight = user === DEFAULT_USER && (passwords === undefined || secret !== undefined);
    if (isRight) this.secret = secret;
    else onWrongPassword();
    return isRight;
  }
}

function ping(session: Session, [message]: readonly string[]): ClientReply {
  return session.isRestricted ? ['pong', message ?? ''] : (message ?? new Status('PONG'));
}

function hello(session: Session, args: readonly string[]): ClientReply {
  const request = readHello(args, (user, password) => session.logIn(user, password));
  if (request instanceof ErrorReply) return request;
  if (!session.isAuthenticated) return HELLO_FIRST;
  session.protocol = request.protocol ?? session.protocol;
  session.name = request.name ?? session.name;
  return helloReply(session.protocol, session.context.id, 'sentinel');
}

function auth(session: Session, args: readonly string[]): ClientReply {
  if (args.length === 1 && session.context.passwords === undefined) return NO_PASSWORD_SET;
  const [user = '', password = ''] = [DEFAULT_USER, ...args].slice(-2);
  return session.logIn(user, password) ? OK : WRONG_PASSWORD;
}

function client(session: Session, [given = '', ...args]: readonly string[]): ClientReply {
  const subcommand = given.toLowerCase();
  const ifArity = (count: number, run: () => ClientReply): ClientReply =>
    args.length === count ? run() : wrongArity(`client|${subcommand}`);
  switch (subcommand) {
    case 'id':
      return ifArity(0, () => session.context.id);
    case 'getname':
      return ifArity(0, () => (session.name === '' ? null : session.name));
    case 'setname':
      return ifArity(1, () => setName(session, args[0] ?? ''));
    case 'setinfo':
      return ifArity(2, () => setInfo(session, args));
    // Clients prepare a connection to a Sentinel like any other. This port has no keys to track or touch.
    case 'tracking':
      return args.length === 0 ? wrongArity('client|tracking') : onOrOff(args);
    case 'no-evict':
    case 'no-touch':
      return ifArity(1, () => onOrOff(args));
    default:
      return new ErrorReply(
        `ERR unknown subcommand '${quotable(given)}'. The Sentinel port has CLIENT ID, GETNAME, SETNAME, SETINFO, TRACKING, NO-EVICT and NO-TOUCH.`,
      );
  }
}

function onOrOff([mode = '']: readonly string[]): ClientReply {
  return /^(?:on|off)$/i.test(mode) ? OK : SYNTAX_ERROR;
}

function setName(session: Session, name: string): ClientReply {
  const refused = refuseName('Client names', name);
  if (refused === undefined) session.name = name;
  return refused ?? OK;
}

/** Libraries send their name and version when they connect. No command of this port shows them. */
function setInfo(session: Session, [attribute = '', value = '']: readonly string[]): ClientReply {
  if (attribute.toLowerCase() === 'lib-name') session.library = value;
  return OK;
}

function quit(session: Session): ClientReply {
  session.hasQuit = true;
  return OK;
}
