/**
 * Measures round trips. `node echo.ts serve PORT` returns what it receives, and `node echo.ts ping PORT`
 * prints the milliseconds of each round trip to that server, as JSON.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const PINGS = 250;
/** The first pings run code that has not been compiled yet. */
const WARM_UP_PINGS = 50;

const [role, port] = [process.argv[2], Number(process.argv[3])];
if (role === 'serve') {
  const server = createServer({ noDelay: true }, (socket) =>
    socket.on('error', () => undefined).pipe(socket),
  );
  server.listen(port, '127.0.0.1');
} else {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  const timesMs: number[] = [];
  while (timesMs.length < PINGS) {
    const sentAtMs = performance.now();
    socket.write('.');
    await once(socket, 'data');
    timesMs.push(performance.now() - sentAtMs);
  }
  socket.destroy();
  console.log(JSON.stringify(timesMs.slice(WARM_UP_PINGS)));
}
