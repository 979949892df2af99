// Writes ten keys a second through ioredis, which asks the Sentinels for the primary.
const Redis = require("ioredis");

const sentinels = process.env.SENTINELS.split(",").map(address => {
  const [host, port] = address.split(":");
  return {host, port: Number(port)};
});
const client = new Redis({sentinels, name: process.env.PRIMARY_NAME});
client.on("error", error => console.log(error.message));
let count = 0;
setInterval(() => client.set(`order:${++count}`, count).catch(error => console.log(error.message)), 100);
