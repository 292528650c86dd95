/**
 * Checks the guarantees of the programs against their recorded histories. Each check returns its statistics.
 */
import assert from 'node:assert/strict';

export interface Answer {
  readonly number: number;
  /** Undefined after an error, when the request may or may not have been executed. */
  readonly values: readonly number[] | undefined;
}

export interface History {
  readonly answers: readonly Answer[];
  /** The jobs that were done, or the messages that arrived, in that order. */
  readonly done: readonly number[];
}

export interface Guarantee {
  readonly title: string;
  /** For work that continues after the reply: how much of it may be lost when one replica is killed. */
  readonly lostPerKill?: number;
  check(history: History, kills: number): string;
}

/** The limit in the applications of the rate limiters. */
const ADMITTED_PER_USER = 20;

export function missing({ answers, done }: History): number[] {
  const finished = new Set(done);
  return answers
    .filter(({ number, values }) => values !== undefined && !finished.has(number))
    .map(({ number }) => number);
}

/**
 * When a connection breaks, the client cannot tell whether its last request was executed. A producer may
 * therefore add a job twice, a worker's acknowledgement may be missing, and a worker that pops jobs without
 * keeping them in the store loses the job in the lost reply.
 */
export function queue({
  lostPerKill,
  repeatedPerKill,
}: Record<'lostPerKill' | 'repeatedPerKill', number>): Guarantee {
  return {
    title:
      lostPerKill === 0
        ? 'does every job that it accepted'
        : 'does every job but those in a reply that was cut off',
    lostPerKill,
    check: (history, kills) => {
      const lost = missing(history);
      const repeated = history.done.filter((number, index) => history.done.indexOf(number) < index);
      assert(lost.length <= lostPerKill * kills, `lost: ${lost.join(' ')}`);
      assert(repeated.length <= repeatedPerKill * kills, `done again: ${repeated.join(' ')}`);
      return `${lost.length} lost, ${repeated.length} done again`;
    },
  };
}

export const EVERY_JOB_ONCE: Guarantee = {
  ...queue({ lostPerKill: 0, repeatedPerKill: 0 }),
  title: 'does every job exactly once',
};

/** Some requests wait for the result of their job, which is its number. */
export function withResults(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    check: (history, kills) => {
      const fetched = history.answers.filter(({ values }) => values?.length === 1);
      assert(fetched.length > 0, 'no result of a job came back');
      for (const { number, values } of fetched) assert.deepEqual(values, [number]);
      return guarantee.check(history, kills);
    },
  };
}

export const BROADCAST: Guarantee = {
  title: 'delivers messages to the clients of another server, in order',
  lostPerKill: 1,
  check: (history, kills) => {
    assert.deepEqual(
      history.done,
      history.done.toSorted((left, right) => left - right),
    );
    return queue({ lostPerKill: 1, repeatedPerKill: 1 }).check(history, kills);
  },
};

/** Each reply is the value of a counter that the request has incremented. */
export const COUNTER: Guarantee = {
  title: 'keeps every write that it confirmed',
  check: ({ answers }, kills) => {
    let last = 0;
    for (const [count = 0] of results(answers)) {
      assert(count > last, `the count ${count} follows ${last}`);
      last = count;
    }
    assert(last <= answers.length + kills, `${answers.length} requests have counted to ${last}`);
    return `counted to ${last}`;
  },
};

export const EXACT_COUNTER: Guarantee = {
  title: 'counts every request exactly once',
  check: ({ answers }) => {
    for (const { number, values } of answers) assert.deepEqual(values, [number + 1]);
    return `counted to ${answers.length}`;
  },
};

/** A request that has failed may have been counted, but only once, however often its client has retried it. */
export const AT_MOST_ONCE_COUNTER: Guarantee = {
  title: 'counts every acknowledged request once, and no request twice',
  check: ({ answers }) => {
    let [last, lastNumber] = [0, -1];
    for (const { number, values: [count] = [] } of answers) {
      if (count === undefined) continue;
      assert(
        count > last && count - last <= number - lastNumber,
        `request ${lastNumber} counted to ${last}, and request ${number} to ${count}`,
      );
      [last, lastNumber] = [count, number];
    }
    return `counted to ${last}`;
  },
};

/** Each reply is a user, followed by 1 if the request was admitted. */
export const RATE_LIMIT: Guarantee = {
  title: 'admits each user up to the limit and no further',
  check: ({ answers }, kills) => {
    const verdicts = results(answers);
    const users = Map.groupBy(verdicts, ([user]) => user);
    let refusedEarly = 0;
    for (const [user, requests] of users) {
      const admitted = requests.filter(([, verdict]) => verdict === 1).length;
      assert(admitted <= ADMITTED_PER_USER, `user ${user} was admitted ${admitted} times`);
      refusedEarly += Math.min(ADMITTED_PER_USER, requests.length) - admitted;
    }
    // A failed request may have been counted, and each of the two clients may have repeated one request.
    assert(
      refusedEarly <= answers.length - verdicts.length + 2 * kills,
      `${refusedEarly} refused below the limit`,
    );
    return `${users.size} users, ${refusedEarly} requests refused below the limit`;
  },
};

/** Each reply is the start and the end of the period in which a client held the lock. */
export const LOCK: Guarantee = {
  title: 'never lets two hold the lock',
  check: ({ answers }) => {
    const holds = (results(answers) as [number, number][]).filter(([fromMs, untilMs]) => fromMs < untilMs);
    let freeMs = 0;
    for (const [fromMs, untilMs] of holds.toSorted(([left], [right]) => left - right)) {
      assert(fromMs >= freeMs, `taken at ${fromMs}, while another held it until ${freeMs}`);
      freeMs = untilMs;
    }
    assert(holds.length > 1, 'the lock was never handed on');
    return `held ${holds.length} times`;
  },
};

function results(answers: readonly Answer[]): (readonly number[])[] {
  return answers.map(({ values }) => values).filter((values) => values !== undefined);
}
