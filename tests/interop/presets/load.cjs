// Steady load through a library for Node with its default options: load.cjs <preset> <rate>
// See preset_libraries.py for what it reads and prints.
const ignore = () => {};  // Errors count where a request fails.

const libraries = {
  async 'ioredis-5'(nodes) {
    const cluster = new (require('ioredis').Cluster)(nodes).on('error', ignore);
    await new Promise((resolve) => cluster.once('ready', resolve));
    return cluster;
  },
  async 'node-redis-5'(nodes) {
    const rootNodes = nodes.map((socket) => ({ socket }));
    const cluster = require('redis').createCluster({ rootNodes }).on('error', ignore);
    await cluster.connect();
    return cluster;
  },
  'valkey-glide-2'(nodes) {
    const { GlideClusterClient, Logger } = require('@valkey/valkey-glide');
    Logger.init('off');
    return GlideClusterClient.createClient({ addresses: nodes });
  },
};

async function main([preset, rate]) {
  const nodes = process.env.NODES.split(',').map((node) => node.split(':')).map(([host, port]) => ({ host, port: Number(port) }));
  const cluster = await libraries[preset](nodes);
  const request = async (number) => {
    const key = `key:${Math.floor(Math.random() * 10000)}`;
    console.log('begin', number, Date.now());
    try {
      await (number % 5 === 0 ? cluster.set(key, 'value') : cluster.get(key));
      console.log('ok', number, Date.now());
    } catch (error) {
      console.log('error', number, Date.now(), JSON.stringify(String(error)));
    }
  };
  const start = Date.now();
  for (let number = 0; ; ++number) {
    await new Promise((resolve) => setTimeout(resolve, Math.max(0, start + (number * 1000) / rate - Date.now())));
    request(number);
  }
}

main(process.argv.slice(2));
