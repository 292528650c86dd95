/**
 * The state of a connection, as one shard has reported it. The gateway parses it only when it needs a field.
 * In a sharded cluster, the session and the subscriptions belong to one shard, and the rest follows the
 * connection.
 */
import type { StateFields } from '../../lib/gateway-protocol/shard-rules.ts';
import { countShardChannels } from '../../lib/gateway-protocol/topics.ts';

export class CarriedState {
  static readonly NONE = new CarriedState('');
  readonly text: string;
  #fields: Partial<StateFields> | undefined;
  #common: string | undefined;
  #shardChannels: number | undefined;

  constructor(text: string) {
    this.text = text;
  }

  get fields(): Partial<StateFields> {
    return (this.#fields ??= parse(this.text));
  }

  get isAuthenticated(): boolean {
    return typeof this.fields.user === 'string';
  }

  /** Names the user and the database. It is undefined if the client gets no replies. */
  get caller(): string | undefined {
    const { user, database = 0, replyMode = 'on' } = this.fields;
    return replyMode === 'off' ? undefined : `${database} ${user ?? 'default'}`;
  }

  /** A client that has a name expects to be found in `CLIENT LIST`, as the workers of BullMQ do. */
  get isNamed(): boolean {
    return (this.fields.name ?? '') !== '';
  }

  get isSubscribed(): boolean {
    return (this.fields.subscriptions ?? null) !== null || this.fields.isAnchored === true;
  }

  /** The number of shard channels to which the client subscribes at this shard. */
  get shardChannels(): number {
    const { subscriptions, anchoredChannels = 0 } = this.fields;
    if (subscriptions?.topics === undefined) return subscriptions?.shardChannels ?? anchoredChannels;
    return (this.#shardChannels ??= countShardChannels(subscriptions.topics));
  }

  /** Whether the shard sends pushes that the client relies on. */
  get expectsPushes(): boolean {
    return this.isSubscribed || (this.fields.tracking ?? null) !== null;
  }

  /** Whether a stream in this state can continue in the other. If not, it must be opened again. */
  canBecome({ fields: other }: CarriedState): boolean {
    const { user, password, protocol, tracking } = this.fields;
    if (user !== other.user || password !== other.password || protocol !== other.protocol) return false;
    return tracking === other.tracking || JSON.stringify(tracking) === JSON.stringify(other.tracking);
  }

  /** Takes over what follows the connection from `latest`. Returns this object if nothing changes. */
  updatedFrom(latest: CarriedState, answered: number): CarriedState {
    const hasChoices = latest.fields.choices?.some(([position]) => position > answered) === true;
    if (latest.text === '' || (!hasChoices && this.#commonText() === latest.#commonText())) return this;
    const { sessionId = null, subscriptions = null, isAnchored, anchoredChannels } = this.fields;
    return latest.with({ sessionId, subscriptions, isAnchored, anchoredChannels });
  }

  with(changes: Partial<StateFields>): CarriedState {
    return new CarriedState(JSON.stringify({ ...this.fields, ...changes }));
  }

  /** Asks for a new session. That is safe only if no unanswered request can have run at the shard. */
  withoutSession(): CarriedState {
    return (this.fields.sessionId ?? null) === null ? this : this.with({ sessionId: null });
  }

  #commonText(): string {
    return (this.#common ??= JSON.stringify({
      ...this.fields,
      sessionId: 0,
      subscriptions: 0,
      choices: 0,
      isAnchored: undefined,
      anchoredChannels: undefined,
    }));
  }
}

/** A damaged state has no fields. The next replica that gets it closes the connection, and says why. */
function parse(text: string): Partial<StateFields> {
  try {
    return text === '' ? {} : { ...(JSON.parse(text) as StateFields) };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return {};
  }
}
