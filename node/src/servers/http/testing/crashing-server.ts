/** A process with a server at which `GET /crash` is enabled; it prints its port. */
import { httpServerFor, listening } from './running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

console.log(await listening(httpServerFor(new StoreReplica('later'), { crashEnabled: true })));
