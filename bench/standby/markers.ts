/** Measures the lag and the pause of a switchover as an application sees them, with a counter in one key. */
import { setTimeout as pause } from 'node:timers/promises';
import { RespConnection, valueOf } from '../../test/testing/resp-connection.ts';

const KEY = 'bench:marker';
const WRITE_INTERVAL_MS = 20;
/** This adds up to as much to each measured lag. More frequent reads would be a load of their own. */
const READ_INTERVAL_MS = 5;
/** A standby that takes longer has stopped following. */
const LAG_MS_MAX = 120_000;

interface Marker {
  readonly number: number;
  readonly atMs: number;
}

/**
 * Writes markers until `work` is done, and waits until the standby has them all. Returns for each marker
 * when it was acknowledged, and how much later a read of the standby returned it.
 */
export async function lagsDuring(
  primaryPort: number,
  standbyPort: number,
  work: () => Promise<unknown>,
): Promise<{ readonly atMs: number; readonly lagMs: number }[]> {
  const reader = await RespConnection.open(standbyPort);
  const seen: Marker[] = [];
  let last: Marker | undefined;
  const write = async (): Promise<Marker[]> => {
    const written = await writeDuring(primaryPort, work);
    last = written.at(-1);
    return written;
  };
  const read = async (): Promise<void> => {
    await reader.ask('READONLY');
    while ((seen.at(-1)?.number ?? 0) < (last?.number ?? Infinity)) {
      const reply = await reader.ask('GET', KEY);
      if (reply === undefined || performance.now() > (last?.atMs ?? Infinity) + LAG_MS_MAX)
        throw new Error(`the standby has stopped following; its last reply was ${reply}`);
      // An error means that the data is too old, which is part of the lag.
      const number = Number(valueOf(reply));
      if (number > (seen.at(-1)?.number ?? 0)) seen.push({ number, atMs: performance.now() });
      await pause(READ_INTERVAL_MS);
    }
  };
  const [written] = await Promise.all([write(), read()]).finally(() => reader.close());
  return written.map(({ number, atMs }) => {
    const visible = seen.find((each) => each.number >= number) as Marker;
    return { atMs, lagMs: Math.max(0, visible.atMs - atMs) };
  });
}

/** Returns the longest time between two acknowledgements while `work` ran. */
export async function longestPauseDuring(port: number, work: () => Promise<unknown>): Promise<number> {
  const times = (await writeDuring(port, work)).map(({ atMs }) => atMs);
  return Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)));
}

/** Writes one marker before `work` begins, and one after it has ended. Throws if one is lost or repeated. */
async function writeDuring(port: number, work: () => Promise<unknown>): Promise<Marker[]> {
  const connection = await RespConnection.open(port);
  const written: Marker[] = [];
  const done = new AbortController();
  const writeOne = async (): Promise<void> => {
    const reply = await connection.ask('INCR', KEY);
    const number = Number(valueOf(reply ?? '-closed\r\n'));
    const previous = written.at(-1)?.number ?? number - 1;
    if (number !== previous + 1) throw new Error(`the write after marker ${previous} got the reply ${reply}`);
    written.push({ number, atMs: performance.now() });
  };
  const writeOn = async (): Promise<void> => {
    while (!done.signal.aborted) {
      await pause(WRITE_INTERVAL_MS);
      await writeOne();
    }
  };
  try {
    await writeOne();
    await Promise.all([writeOn(), work().finally(() => done.abort())]);
    return written;
  } finally {
    connection.close();
  }
}
