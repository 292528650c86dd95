/** A replica with the options in `REPLICA_OPTIONS`, for those that the local supervisor does not pass on. */
import { REPLICA_PROGRAM } from '../../../node/local/supervisor.ts';

process.argv.push(...(process.env['REPLICA_OPTIONS']?.split(' ') ?? []));
await import(REPLICA_PROGRAM);
