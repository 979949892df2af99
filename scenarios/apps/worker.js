// Counts 20 orders per second with ioredis (npm install ioredis). Without REFRESH (in seconds) it never notices a lost machine.
const { Cluster } = require('ioredis');

const nodes = process.env.NODES.split(',').map((node) => `redis://${node}`);
const client = new Cluster(nodes, { slotsRefreshInterval: process.env.REFRESH && process.env.REFRESH * 1000 });
client.on('error', (error) => console.log(String(error)));

let next = 0;
setInterval(async () => {
  const order = next++;
  try {
    await client.incr(`orders:${order % 100}`);
    console.log('counted order', order);
  } catch (error) {
    console.log('lost order', order, String(error));
  }
}, 50);
