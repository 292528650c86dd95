import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { connectNodeRedis, listen, serve } from './driver.mjs';

const secret = randomUUID();

async function startSite() {
  const store = new RedisStore({ client: await connectNodeRedis() });
  const site = express().use(session({ store, secret, resave: false, saveUninitialized: false }));
  site.get('/', (request, response, next) => {
    request.session.views = (request.session.views ?? 0) + 1;
    request.session.save((error) => (error ? next(error) : response.json(request.session.views)));
  });
  return await listen(createServer(site));
}

// One visitor, whose requests go to two servers in turn.
const sites = [await startSite(), await startSite()];
let cookie = '';

await serve(async (number) => {
  const response = await fetch(sites[number % 2], { headers: { cookie } });
  cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
  const views = await response.text();
  if (!response.ok) throw new Error(`status ${response.status}`);
  return views;
});
