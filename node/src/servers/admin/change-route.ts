/** The admin routes that change users or settings. They return their answer, so that shards can share them. */
import type { Express, Response } from 'express';
import type { Observer } from '../../events/replica-events.ts';
import type { Outcome, ReplicaApi } from '../../replica/replica-api.ts';
import { BodyReader } from '../http/transport/body.ts';
import { type Problem, sendProblem } from '../http/transport/problem.ts';
import { sendJson } from '../http/transport/responses.ts';
import { withBody } from './body-handler.ts';

export type ChangeAnswer = Problem | { readonly json: object };

export interface ChangeRoute {
  readonly method: 'post' | 'put';
  readonly path: string;
  /** Rejects with `InvalidInput`. The body is valid only until the call first waits. */
  readonly apply: (replica: ReplicaApi, body: Uint8Array) => Promise<ChangeAnswer>;
  /** Adds what the other shards have answered to the answer of this one. */
  readonly merge?: (own: object, others: ReadonlyMap<number, Buffer>) => object;
}

export function addChangeRoute(
  routes: Express,
  { method, path, apply }: ChangeRoute,
  replica: ReplicaApi,
  observer: Observer | undefined,
): void {
  routes[method](
    path,
    withBody(new BodyReader(observer), async (body, response) =>
      sendAnswer(response, await apply(replica, body)),
    ),
  );
}

export function logChange(
  replica: Pick<ReplicaApi, 'write'>,
  code: number,
  args: readonly string[],
): Promise<Outcome> {
  return new Promise((resolve) => replica.write(code, args, { settle: (_, outcome) => resolve(outcome) }, 0));
}

export function sendAnswer(response: Response, answer: ChangeAnswer): void {
  if ('json' in answer) sendJson(response, 200, answer.json);
  else sendProblem(response, answer);
}
