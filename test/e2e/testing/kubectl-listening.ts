/** `kubectl port-forward` and `kubectl proxy`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

export class KubectlEnded extends Error {}

export interface Listener extends AsyncDisposable {
  /** The port on 127.0.0.1. */
  readonly port: number;
  /** Resolves when kubectl has ended, for example because the pod is gone. */
  readonly closed: Promise<unknown>;
}

/**
 * Forwards a port of a pod or `deployment/NAME`. NetworkPolicies do not apply, because the connection starts
 * inside the pod. Throws `KubectlEnded`.
 */
export function startForwarding(
  namespace: string,
  to: string,
  port: number,
  localPort = 0,
): Promise<Listener> {
  return listen([
    '--namespace',
    namespace,
    'port-forward',
    '--address=127.0.0.1',
    to,
    `${localPort}:${port}`,
  ]);
}

/** Forwards a port until the test ends. Resolves to the local port. */
export async function portForward(
  t: TestContext,
  namespace: string,
  to: string,
  port: number,
): Promise<number> {
  const listener = await startForwarding(namespace, to, port);
  t.after(() => listener[Symbol.asyncDispose]());
  return listener.port;
}

/** Makes the API server available without TLS until the test ends. Resolves to HOST:PORT. */
export async function kubectlProxy(t: TestContext): Promise<string> {
  const listener = await listen(['proxy', '--port=0']);
  t.after(() => listener[Symbol.asyncDispose]());
  return `127.0.0.1:${listener.port}`;
}

async function listen(args: readonly string[]): Promise<Listener> {
  const child = spawn('kubectl', args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const stop = (): void => void child.kill();
  process.once('exit', stop);
  const closed = once(child, 'close').then(() => process.off('exit', stop));
  const errors = text(child.stderr);
  for await (const line of createInterface(child.stdout)) {
    const [, port] = /127\.0\.0\.1:(\d+)/.exec(line) ?? [];
    if (port === undefined) continue;
    // kubectl blocks if its output is not read. Leaving the loop pauses the stream.
    setImmediate(() => child.stdout.resume());
    return {
      port: Number(port),
      closed,
      async [Symbol.asyncDispose]() {
        stop();
        await closed;
      },
    };
  }
  throw new KubectlEnded(`kubectl ${args.join(' ')} failed: ${(await errors).trim()}`);
}
