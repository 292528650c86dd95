/** `GET /log/print/{file}` prints the replica's log as human-readable lines, as GoPaxos did. */
import type { Express, Response } from 'express';
import { sendJson } from '../transport/responses.ts';
import { logUnreadable, notFound, sendProblem } from '../transport/problem.ts';
import { onlyMethods } from '../transport/routes.ts';

/** The size limit of one response. With a slow reader, all of it stays in this process's memory. */
const PRINT_BYTES_MAX = 32 * 1024 * 1024;

/** Prints the log files in human-readable form. */
export interface LogPrinter {
  /** Names of the files that can be printed. */
  names(done: (error: Error | undefined, names: readonly string[]) => void): void;
  /** Prints one of `names`. The printer stops when `write` returns false. */
  print(name: string, write: (line: string) => boolean, done: (error: Error | undefined) => void): void;
}

export function addLogRoutes(routes: Express, printer: LogPrinter): void {
  routes
    .route('/log/print')
    .get((_request, response) => {
      printer.names((error, names) => {
        if (error === undefined) sendJson(response, 200, { files: names.toSorted() });
        else sendProblem(response, logUnreadable(error));
      });
    })
    .all(onlyMethods('GET', 'HEAD'));
  routes
    .route('/log/print/:file')
    .get((request, response) => {
      const file = request.params.file;
      printer.names((error, names) => {
        if (error !== undefined) sendProblem(response, logUnreadable(error));
        // Only names from the list are ever opened, which rules out `..` and other path traversal.
        else if (names.includes(file)) print(printer, file, response);
        else sendProblem(response, notFound(`there is no log file of that name: /log/print lists them`));
      });
    })
    .all(onlyMethods('GET', 'HEAD'));
}

function print(printer: LogPrinter, file: string, response: Response): void {
  let bytes = 0;
  const write = (line: string): boolean => {
    if (response.destroyed || bytes > PRINT_BYTES_MAX) return false;
    if (!response.headersSent) {
      response.writeHead(200, { 'Content-Type': 'text/plain; charset=utf-8', 'Cache-Control': 'no-store' });
    }
    bytes += line.length + 1;
    response.write(`${line}\n`);
    if (bytes <= PRINT_BYTES_MAX) return true;
    response.write(`truncated: a response contains at most ${PRINT_BYTES_MAX} bytes\n`);
    return false;
  };
  printer.print(file, write, (error) => {
    if (error !== undefined) sendProblem(response, logUnreadable(error));
    else response.end();
  });
}
