/** An idle operator with one healthy cluster. */
import { assertAtRest } from './testing/rest.ts';
import { story } from './testing/story.ts';

story('an idle operator writes only its Lease', async (world) => {
  await world.createCluster(3);
  await assertAtRest(world);
});
