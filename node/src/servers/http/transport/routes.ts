/** Builds the express application that each HTTP server uses. It reports errors as problem responses. */
import express, { type Express, type NextFunction, type Request, type Response } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import { invalidInput, methodNotAllowed, notFound, sendProblem } from './problem.ts';

/** Creates an application with the routes that `addRoutes` adds. Any other request gets a 404 problem. */
export function application(addRoutes: (routes: Express) => void): Express {
  const routes = express();
  routes.disable('x-powered-by');
  routes.disable('etag');
  routes.enable('case sensitive routing');
  addRoutes(routes);
  routes.use((request: Request, response: Response) => {
    sendProblem(response, notFound(`there is no resource at ${request.path}`));
  });
  routes.use(answerError);
  return routes;
}

/** Builds the last handler of a route, which refuses other methods and names the allowed ones. */
export function onlyMethods(...allowed: readonly string[]): (request: Request, response: Response) => void {
  return (request, response) => sendProblem(response, methodNotAllowed(request.method, allowed));
}

/** Invalid input is the client's error. Any other error is a bug, which is rethrown to end the process. */
function answerError(error: unknown, _request: Request, response: Response, _next: NextFunction): void {
  if (error instanceof InvalidInput) {
    sendProblem(response, invalidInput(error));
    return;
  }
  // express throws this while it decodes a route's parameters.
  if (error instanceof URIError) {
    const detail = 'the path must be UTF-8, with two hexadecimal digits after each %';
    sendProblem(response, { status: 400, name: 'invalid-input', title: 'Invalid input', detail });
    return;
  }
  process.nextTick(() => {
    throw error;
  });
}
