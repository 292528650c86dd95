/** Refuses requests before they reach a route. */
import type { NextFunction, Request, Response } from 'express';
import { type Problem, sendProblem } from './problem.ts';

/** Builds middleware that refuses a request if `decide` returns a problem for it. */
export function refuseWhere(decide: (request: Request) => Problem | undefined) {
  return (request: Request, response: Response, next: NextFunction): void => {
    const problem = decide(request);
    if (problem === undefined) return next();
    // Drain the body, so that the client can read the response.
    request.resume();
    sendProblem(response, problem);
  };
}
