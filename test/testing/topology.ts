/** Explores the replication topology, as a client does. */
import { isDeepStrictEqual } from 'node:util';
import { poll } from './poll.ts';
import { RespConnection } from './resp-connection.ts';

/** Sends the commands on a new connection, and returns the last reply in RESP. */
export async function askOnce(port: number, ...commands: readonly string[]): Promise<string> {
  const connection = await RespConnection.open(port);
  let reply = '';
  for (const command of commands) reply = (await connection.ask(...command.split(' '))) ?? '';
  connection.close();
  return reply;
}

/** The ports in the `slaveN` lines of INFO. */
export function listedPorts(info: string): Set<number> {
  return new Set(Array.from(info.matchAll(/^slave\d+:.*port=(\d+)/gm), ([, port]) => Number(port)));
}

/** Waits until INFO, ROLE and HELLO on all these ports agree on one master, and returns its port. */
export function singleMaster(ports: readonly number[]): Promise<number> {
  return poll('one server is the master of the others', async () => {
    for (const master of ports) {
      const others = ports.filter((port) => port !== master);
      if (!isDeepStrictEqual(listedPorts(await askOnce(master, 'INFO')), new Set(others))) continue;
      const expected: (readonly [port: number, command: string, part: string])[] = [
        [master, 'INFO', 'role:master'],
        [master, 'HELLO', 'master'],
        ...others.flatMap(
          (port) =>
            [
              [master, 'ROLE', `\r\n${port}\r\n`],
              [port, 'INFO', `role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:${master}\r\n`],
              [port, 'ROLE', `slave\r\n$9\r\n127.0.0.1\r\n:${master}\r\n$9\r\nconnected`],
              [port, 'HELLO', 'replica'],
            ] as const,
        ),
      ];
      const checks = expected.map(async ([port, command, part]) =>
        (await askOnce(port, command)).includes(part),
      );
      if ((await Promise.all(checks)).every(Boolean)) return master;
    }
    return undefined;
  });
}
