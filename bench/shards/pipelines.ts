/** Compares a pipeline over unrelated keys with one that has a hash tag, through a gateway to shards. */
import path from 'node:path';
import { freePort } from '../../node/lib/net/free-port.ts';
import { PIPELINE_ORDER_SETTING, PIPELINE_ORDERS } from '../../node/lib/sharding/gateway-settings.ts';
import { RespConnection } from '../../test/testing/resp-connection.ts';
import { fill } from '../fill.ts';
import { untilWritten } from '../outage.ts';
import type { ServerProcess } from '../processes.ts';
import { medianOf, ratio } from '../ratios.ts';
import { format, textOf } from '../report.ts';
import { spawnGateway } from '../systems/gateway.ts';
import { inTurn } from '../turns.ts';
import { SCALING_MIN } from './figures.ts';
import { Groups } from './groups.ts';

const LENGTHS = [10, 1_000];
/** Each figure is the mean time of as many pipelines as fit in this time, and of at least one. */
const RUN_MS = 400;
const WARM_UP_ROUNDS = 3;
/** The target for the order `slot`. */
const SLOWDOWN_MAX = 2;

/** The milliseconds of one pipeline in each round. */
export interface PipelineFigures {
  readonly shards: number;
  readonly order: (typeof PIPELINE_ORDERS)[number];
  readonly length: number;
  readonly tagged: number[];
  readonly spread: number[];
}

export class PipelinesBenchmark {
  readonly #rounds: number;
  readonly #progress: (text: string) => void;
  readonly #groups: Groups;
  #gateway: ServerProcess | undefined;
  #client: RespConnection | undefined;

  constructor(rounds: number, directory: string, progress: (text: string) => void) {
    this.#rounds = rounds;
    this.#progress = progress;
    this.#groups = new Groups('shards', path.join(directory, 'pipelines'));
  }

  async measure(): Promise<PipelineFigures[]> {
    const figures: PipelineFigures[] = [];
    for (const shards of SCALING_MIN.keys()) {
      this.#progress(`pipelines: growing to ${shards} shards`);
      await this.#groups.growTo(shards);
      const client = (this.#client ??= await this.#connect());
      for (const order of PIPELINE_ORDERS) {
        await send(client, [['CONFIG', 'SET', PIPELINE_ORDER_SETTING, order]]);
        for (const length of LENGTHS)
          figures.push({ shards, order, length, ...(await this.#compare(client, length)) });
      }
    }
    return figures;
  }

  async stop(): Promise<void> {
    this.#client?.close();
    await this.#gateway?.stop();
    await this.#groups.stop();
  }

  async #connect(): Promise<RespConnection> {
    const port = await freePort();
    const replicaPorts = this.#groups.all[0]?.cluster.addresses.map(({ redisPort }) => redisPort) ?? [];
    this.#gateway = await spawnGateway(port, replicaPorts);
    await untilWritten(() => fill(port, 1));
    return await RespConnection.open(port);
  }

  async #compare(
    client: RespConnection,
    length: number,
  ): Promise<Pick<PipelineFigures, 'tagged' | 'spread'>> {
    const times = { tagged: [] as number[], spread: [] as number[] };
    for (let round = 1; round <= WARM_UP_ROUNDS + this.#rounds; round += 1) {
      for (const kind of inTurn(['tagged', 'spread'] as const, round)) {
        const timeMs = await meanMs(client, kind === 'tagged' ? '{hits}' : 'hits', length);
        if (round > WARM_UP_ROUNDS) times[kind].push(timeMs);
      }
    }
    return times;
  }
}

async function meanMs(client: RespConnection, prefix: string, length: number): Promise<number> {
  const commands = Array.from({ length }, (_, index) => ['INCR', `${prefix}:${index * 7_919}`]);
  const beganMs = performance.now();
  let pipelines = 0;
  do {
    await send(client, commands);
    pipelines += 1;
  } while (performance.now() - beganMs < RUN_MS);
  return (performance.now() - beganMs) / pipelines;
}

async function send(client: RespConnection, commands: readonly (readonly string[])[]): Promise<void> {
  for (const reply of await client.pipeline(commands))
    if (reply?.startsWith('-') !== false)
      throw new Error(`a request through the gateway failed: ${reply ?? 'the connection closed'}`);
}

/** Returns an empty string if nothing was measured. */
export function describePipelines(figures: readonly PipelineFigures[]): string {
  if (figures.length === 0) return '';
  const rows = figures.map(({ shards, order, length, tagged, spread }) => {
    const { median = Number.NaN, min, max } = ratio(spread, tagged) ?? {};
    const verdict = order === 'slot' ? `${SLOWDOWN_MAX}: ${median <= SLOWDOWN_MAX ? 'met' : 'missed'}` : '-';
    const times = [medianOf(tagged), medianOf(spread), median].map(format);
    return [order, String(shards), String(length), ...times, `${format(min)}..${format(max)}`, verdict];
  });
  return textOf([
    ['order', 'shards', 'INCRs', 'hash tag, ms', 'unrelated, ms', 'ratio', 'all rounds', 'target'],
    ...rows,
  ]);
}
