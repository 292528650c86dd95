/** The commands and settings that came with 0.4.0, in the form of `redis-program.ts`. */
import { requests } from './redis-program.ts';

export const VERSION_5_PROGRAM: readonly string[] = requests(`
  SET a hello | RPUSH l a 1 | HSET h f v | DUMP a | DUMP l | DUMP h | CONFIG SET dump-format valkey | DUMP a
  CONFIG SET dump-format paxoskv | DUMP a | CONFIG SET dump-format none | CONFIG SET dump-format redis
  CONFIG SET track-idle-time yes | OBJECT IDLETIME a | CONFIG SET replication-topology auto | BGREWRITEAOF
  GETBIT a 4294967295 | SETBIT a 4294967296 1 | CLIENT KILL USER tenant
`);
