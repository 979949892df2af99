// Load by a library for Node: rounds.cjs <library> <port>. See applications_test.py for what it prints.
const host = '127.0.0.1';
const ignore = () => {};  // Errors count where a command fails.

async function likeIoredis(name, port) {
  const cluster = new (require(name).Cluster)([{ host, port }]).on('error', ignore);
  return { get: (key) => cluster.hget(key, 'round'), set: (key, value) => cluster.hset(key, 'round', value) };
}

const libraries = {
  ioredis: (port) => likeIoredis('ioredis', port),
  iovalkey: (port) => likeIoredis('iovalkey', port),
  async 'node-redis'(port) {
    const cluster = require('redis').createCluster({ rootNodes: [{ socket: { host, port } }] }).on('error', ignore);
    await cluster.connect();
    return { get: (key) => cluster.hGet(key, 'round'), set: (key, value) => cluster.hSet(key, 'round', value) };
  },
  async 'valkey-glide'(port) {
    const { GlideClusterClient, Logger } = require('@valkey/valkey-glide');
    Logger.init('off');
    const cluster = await GlideClusterClient.createClient({ addresses: [{ host, port }], requestTimeout: 5000 });
    return { get: (key) => cluster.hget(key, 'round'), set: (key, value) => cluster.hset(key, { round: value }) };
  },
};

async function main([name, port]) {
  const cluster = await libraries[name](Number(port));
  const keys = Array.from({ length: 100 }, (_, i) => `${name}:${i}`);
  for (let round = 1; ; ++round) {
    const results = await Promise.allSettled(keys.map(async (key) => {
      const found = Number(await cluster.get(key));
      await cluster.set(key, String(round));
      if (found !== round - 1) throw new Error(`${key} has ${found} in round ${round}`);
    }));
    const failed = results.find((result) => result.status === 'rejected');
    console.log(failed ? JSON.stringify(String(failed.reason)) : 'ok');
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

main(process.argv.slice(2));
