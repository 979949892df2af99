// A service on ioredis with a cache, a queue, a consumer group and subscribers. FLAW in the environment breaks one part.
const { setTimeout: sleep } = require('node:timers/promises');
const { Cluster } = require('ioredis');

const FLAW = process.env.FLAW;
// Names stay valid when the nodes get new addresses.
const SEEDS = process.env.NODES.split(',').map((_, i) => ({ host: `node-${i}`, port: 6379 }));
const SILENCE_MS = 3000;

function connect(options) {
  const client = new Cluster(SEEDS, {
    slotsRefreshInterval: 2000, redisOptions: { commandTimeout: 2000, connectTimeout: 500 }, ...options });
  client.on('error', (error) => console.log(String(error)));
  return client;
}

// Repeats the step, after an error with a new client.
async function repeat(step, pauseMs, restarts = true) {
  let client = connect();
  for (let number = 0; ; number++) {
    try {
      await step(client, number);
    } catch (error) {
      console.log(step.name, String(error));
      client.disconnect();
      if (!restarts) return;
      await sleep(200);
      client = connect();
    }
    await sleep(pauseMs);
  }
}

async function cache(client, number) {
  await client.multi().hset(`user:${number % 20}`, 'seen', number).expire(`user:${number % 20}`, 30).exec();
  await client.hgetall(`user:${number * 7 % 20}`);
}

async function produce(client, number) {
  await client.lpush('jobs', number);
  await client.xadd('events', 'MAXLEN', 100, '*', 'number', number);
}

async function publish(client, number) {
  await client.publish(`news.${number % 5}`, number);
  await client.spublish(`room:${'abc'[number % 3]}`, number);
}

const consume = (client) => client.brpop('jobs', 1);

async function readGroup(client) {
  try {
    const reply = await client.xreadgroup('GROUP', 'billing', 'worker', 'BLOCK', 1000, 'STREAMS', 'events', '>');
    if (reply) await client.xack('events', 'billing', ...reply[0][1].map(([id]) => id));
  } catch (error) {
    if (!String(error).includes('NOGROUP')) throw error;
    await client.xgroup('CREATE', 'events', 'billing', '0', 'MKSTREAM');
  }
}

// Subscribes again with a new client whenever the messages stop. One that is not watched also lacks the periodic refresh,
// with which ioredis replaces a dead subscriber by itself.
async function listen(command, event, name, watches) {
  for (;;) {
    const client = connect({ shardedSubscribers: command === 'ssubscribe', ...(watches ? {} : { slotsRefreshInterval: 0 }) });
    let last = Date.now();
    client.on(event, () => { last = Date.now(); });
    client.once('ready', () => client[command](name).catch((error) => console.log(command, String(error))));
    while (Date.now() - last < SILENCE_MS || !watches) await sleep(500);
    client.disconnect();
  }
}

process.on('unhandledRejection', (error) => console.log(String(error)));
listen('psubscribe', 'pmessage', 'news.*', FLAW !== 'pattern-unwatched');
for (const room of 'abc') listen('ssubscribe', 'smessage', `room:${room}`, FLAW !== 'room-unwatched' || room !== 'b');
repeat(consume, 0);
repeat(readGroup, 0, FLAW !== 'group-reader-dies');
for (const step of [cache, produce, publish]) repeat(step, 100);
