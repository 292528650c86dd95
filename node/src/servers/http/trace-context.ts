/**
 * Records the origin of each HTTP request while tracing is on: when its headers arrived, and the trace that
 * its client names. A route calls the replica either while it runs or after the body has been read, and the
 * origin is set in both cases.
 */
import type { IncomingMessage } from 'node:http';
import type { NextFunction, Request, Response } from 'express';
import type { Observer } from '../../events/replica-events.ts';
import {
  BodyReader,
  type BodyKind,
  type BodyLimits,
  type BodyRead,
  type BodyRequest,
} from './transport/body.ts';
import type { RequestQueue, RequestOrigin } from './request-queue.ts';

export class TraceContexts {
  readonly #calls: RequestQueue;
  readonly #origins = new WeakMap<IncomingMessage, RequestOrigin>();

  constructor(calls: RequestQueue) {
    this.#calls = calls;
  }

  /** This middleware must run before all routes. */
  readonly handle = (request: Request, _response: Response, next: NextFunction): void => {
    const { traceparent } = request.headers;
    const origin = {
      arrivedMs: performance.now(),
      traceparent: typeof traceparent === 'string' ? traceparent : undefined,
    };
    this.#origins.set(request, origin);
    this.#calls.from(origin, next);
  };

  /** Runs `act`, and attributes the calls that it makes to `request`. */
  during(request: IncomingMessage, act: () => void): void {
    this.#calls.from(this.#origins.get(request), act);
  }
}

/** A body reader that attributes the calls made by its callback to the request. */
export class TracedBodyReader extends BodyReader {
  readonly #origins: TraceContexts;

  constructor(observer: Observer | undefined, limits: BodyLimits, origins: TraceContexts) {
    super(observer, limits);
    this.#origins = origins;
  }

  override read(request: BodyRequest, done: BodyRead, kind?: BodyKind): void {
    super.read(request, (problem, body) => this.#origins.during(request, () => done(problem, body)), kind);
  }
}
