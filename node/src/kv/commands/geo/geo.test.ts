import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Double, ErrorReply, NULL_ARRAY } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

function withSicily(): Caller {
  const client = new Caller();
  client.call('GEOADD sicily 13.361389 38.115556 Palermo 15.087269 37.502669 Catania');
  return client;
}

describe('members of a geospatial index', () => {
  it('have the distances, texts and coordinates that Redis gives them', () => {
    const client = withSicily();
    assert.equal(client.call('GEODIST sicily Palermo Catania'), '166274.1516');
    assert.equal(client.call('GEODIST sicily Palermo Catania km'), '166.2742');
    assert.deepEqual(client.call('GEOHASH sicily Palermo Catania none'), [
      'sqc8b49rny0',
      'sqdtr74hyu0',
      null,
    ]);
    assert.deepEqual(client.call('GEOPOS sicily Palermo none'), [
      [new Double(13.361389338970184, true), new Double(38.1155563954963, true)],
      NULL_ARRAY,
    ]);
  });

  it('are found within a circle or a box, the nearest first where some are wanted', () => {
    const client = withSicily();
    client.call('GEOADD sicily 12.758489 38.788135 edge1 17.241510 38.788135 edge2');
    assert.deepEqual(client.call('GEOSEARCH sicily FROMLONLAT 15 37 BYRADIUS 200 km ASC'), [
      'Catania',
      'Palermo',
    ]);
    assert.deepEqual(client.call('GEOSEARCH sicily FROMLONLAT 15 37 BYBOX 400 400 km ASC COUNT 3 WITHDIST'), [
      ['Catania', '56.4413'],
      ['Palermo', '190.4424'],
      ['edge2', '279.7403'],
    ]);
    assert.deepEqual(client.call('GEORADIUSBYMEMBER_RO sicily Catania 10 km'), ['Catania']);
    assert.deepEqual(client.call('GEOSEARCH none FROMMEMBER x BYRADIUS 1 km'), []);
  });

  it('are found whatever the size of the set, as all of them show', () => {
    const client = new Caller();
    const words: string[] = [];
    for (let index = 0; index < 2_000; index += 1) {
      words.push(String(((index * 7.31) % 360) - 180), String(((index * 3.77) % 160) - 80), `m${index}`);
    }
    client.words('GEOADD', 'g', ...words);
    client.call('GEOADD g 20 50 center');
    for (const radius of [50, 700, 5_000]) {
      const near = Array.from({ length: 2_000 }, (_, index) => `m${index}`).filter(
        (member) => Number(client.words('GEODIST', 'g', 'center', member, 'km')) <= radius,
      );
      const found = client.call(`GEOSEARCH g FROMMEMBER center BYRADIUS ${radius} km`) as string[];
      assert.deepEqual(found.toSorted(), [...near, 'center'].toSorted());
    }
  });

  it('are stored with their position or their distance', () => {
    const client = withSicily();
    assert.equal(client.call('GEOSEARCHSTORE near sicily FROMLONLAT 15 37 BYRADIUS 100 km'), 1);
    assert.deepEqual(client.call('GEOPOS near Catania'), client.call('GEOPOS sicily Catania'));
    assert.equal(client.call('GEORADIUS sicily 15 37 200 km STOREDIST near'), 2);
    assert.deepEqual(client.call('ZRANGEBYSCORE near 0 100'), ['Catania']);
    assert.equal(client.call('GEOSEARCHSTORE near none FROMLONLAT 15 37 BYRADIUS 100 km'), 0);
    assert.equal(client.call('EXISTS near'), 0);
    assert.ok(client.call('GEORADIUS_RO sicily 15 37 200 km STORE near') instanceof ErrorReply);
  });
});
