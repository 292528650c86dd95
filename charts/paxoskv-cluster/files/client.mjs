// Tests PING, SET, GET and DEL. Retries for two minutes until the cluster serves. A standby passes if it
// refuses the write.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import net from 'node:net';
import tls from 'node:tls';

// In a sharded cluster, only the cluster port of a replica serves database 0.
const PORT = process.env.SHARDED === undefined ? 6379 : 5379;
const DEADLINE_MS = 120_000;
const TRY_MS = 5_000;
const PAUSE_MS = 1_000;

const { HOST: host = '', PASSWORD: passwords = '', CERTIFICATES: directory } = process.env;
// During a rotation there are two passwords, and both are valid.
const [password] = passwords.split('\n');
// This hash tag selects hash slot 0, which always stays on shard 0.
const key = `helm-test:{06S}:${randomUUID()}`;
const value = randomUUID();
const exchange = [
  ...(password === '' ? [] : [[['AUTH', password], '+OK\r\n']]),
  [['PING'], '+PONG\r\n'],
  [['SET', key, value, 'EX', '60'], '+OK\r\n'],
  [['GET', key], bulk(value)],
  [['DEL', key], ':1\r\n'],
];
const request = exchange.map(([command]) => encoded(command)).join('');
const answer = exchange.map(([, reply]) => reply).join('');
const answerOfStandby = `${answer.split('+PONG')[0]}+PONG\r\n-READONLY `;

function encoded(command) {
  return `*${command.length}\r\n${command.map(bulk).join('')}`;
}

// Kubernetes replaces two dollar signs in a container's command by one.
function bulk(text) {
  return ['$', Buffer.byteLength(text), '\r\n', text, '\r\n'].join('');
}

function connected() {
  if (directory === undefined) return net.connect(PORT, host);
  const file = (name) => readFileSync(`${directory}/${name}`);
  return tls.connect({ port: PORT, host, servername: host, ca: file('ca.crt'), cert: file('tls.crt'), key: file('tls.key') });
}

function tried() {
  return new Promise((resolve, reject) => {
    const socket = connected();
    let received = '';
    socket.setTimeout(TRY_MS, () => socket.destroy(new Error(`no reply within ${TRY_MS} ms`)));
    socket.once('error', reject);
    socket.once('close', () => reject(new Error(`${host} answered ${JSON.stringify(received)}`)));
    socket.on('data', (data) => {
      received += data;
      if (received === answer || received.startsWith(answerOfStandby)) {
        resolve(received === answer ? 'PING, SET, GET and DEL' : 'PING, and refused SET because it is not a primary');
        socket.destroy();
      } else if (!answer.startsWith(received) && !answerOfStandby.startsWith(received)) socket.destroy();
    });
    socket.write(request);
  });
}

let lastError = '';
for (;;) {
  try {
    console.log(`${host} answered ${await tried()}`);
    break;
  } catch (error) {
    if (error.message !== lastError) console.error(error.message);
    lastError = error.message;
    if (performance.now() > DEADLINE_MS) process.exit(1);
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}
