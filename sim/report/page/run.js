// A Run answers questions about the data of a replay, which replay_data.h describes.

const SLOTS = 16384;
const PRESENCE = ["up", "down", "paused", "cut off"];
const FLAGS = ["", "suspected", "failed"];
const ELECTION = ["", "candidate", "promoted"];

function decodeState(code) {
  return {
    primary: (code & 1) === 1,
    presence: PRESENCE[code >> 1 & 3],
    flag: FLAGS[code >> 3 & 3],
    election: ELECTION[code >> 5],
  };
}

const endOf = until => until === null ? Infinity : until;
const isDuring = (period, time) => period.from <= time && time < period.until;

function decodeOutage([shard, from, until, lost, ...rest]) {
  const [suspected, failed, election, victim, successor] =
    rest.map(value => value === null ? undefined : value);
  return {shard, from, until: endOf(until), lost, suspected, failed, election, victim, successor};
}

function valueAt(curve, time) {
  let value = 0;
  for (let i = 0; i < curve.length && curve[i] <= time; i += 2) value = curve[i + 1];
  return value;
}

class Run {
  constructor(data) {
    Object.assign(this, data);
    this.shards = data.shard.reduce((most, shard) => Math.max(most, shard + 1), 0);
    this.members = Array.from({length: this.shards}, () => []);
    data.shard.forEach((shard, node) => this.members[shard].push(node));
    this.outages = data.outages.map(decodeOutage);
    this.refusals = data.refusals.map(([from, until]) => ({from, until: endOf(until)}));
    this.faults = data.faults.map(fault => ({...fault, until: endOf(fault.until)}));
    this.story = data.story.map(([time, sentence, nodes]) => ({time, sentence, nodes}));
  }

  nameOf(node) {
    const names = this.names;
    return names ? names.prefix + names.middles[node] + names.suffix : `node ${node}`;
  }

  // Returns ways to name the node, from the longest to the shortest.
  labelsOf(node) {
    if (!this.names) return [this.nameOf(node), `n${node}`];
    const {prefix, suffix, middles} = this.names;
    return [prefix + middles[node] + suffix, prefix + middles[node], `\u2026${middles[node]}`];
  }

  statesAt(time) {
    const codes = this.state.slice();
    const changes = this.changes;
    for (let i = 0, at = this.from; i < changes.length && (at += changes[i]) <= time; i += 3) {
      codes[changes[i + 1]] = changes[i + 2];
    }
    return codes.map((code, node) => node >= this.first_sentinel ?
      {...decodeState(code), primary: false, sentinel: true} : decodeState(code));
  }

  // Returns every state that a node has at some time.
  allStates() {
    const codes = new Set([...this.state, ...this.changes.filter((_, i) => i % 3 === 2)]);
    return [...codes].map(decodeState);
  }

  downAt(time) {
    return valueAt(this.down, time) / SLOTS;
  }

  servedAt(time) {
    return Math.max(0, SLOTS - valueAt(this.down, time) - valueAt(this.refused, time)) / SLOTS;
  }

  // Returns the times at which downAt or servedAt change.
  slotChanges() {
    const times = [...this.down, ...this.refused].filter((_, i) => i % 2 === 0);
    return [...new Set(times)].sort((a, b) => a - b);
  }

  // Returns "served", "refused", "down" or "lost" for each shard.
  shardsAt(time, states) {
    const shards = Array(this.shards).fill(this.servedAt(time) === 0 ? "refused" : "served");
    for (const outage of this.outages.filter(period => isDuring(period, time))) {
      // Shard -1 stands for a cluster that has not formed.
      if (outage.shard < 0) return shards.fill("down");
      const members = this.members[outage.shard];
      if (!members) continue;
      const gone = time >= this.until || members.every(node => states[node].presence !== "up");
      shards[outage.shard] = outage.lost && gone ? "lost" : "down";
    }
    return shards;
  }

  entryAt(time) {
    return this.story.reduce((last, entry) => entry.time <= time ? entry : last);
  }

  // Returns the requests in periods of `steps` steps: rates per second, and how many hang at the
  // end of the period. `waiting` is the growth of the backlog.
  requestBars(steps) {
    const {step, sent, ok, errors, hanging} = this.requests;
    const count = Math.max(1, Math.ceil((this.until - this.from) / step / steps));
    return Array.from({length: count}, (_, i) => {
      const [first, end] = [i * steps, i + 1 === count ? sent.length : (i + 1) * steps];
      const from = this.from + first * step;
      const until = Math.min(from + steps * step, this.until);
      const sum = values => values.slice(first, end).reduce((a, b) => a + b, 0);
      const rate = requests => requests * 1000 / Math.max(until - from, step);
      // One request is always on its way.
      const backlog = sum(sent) - sum(ok) - sum(errors);
      return {
        from, until, sent: rate(sum(sent)), ok: rate(sum(ok)), errors: rate(sum(errors)),
        waiting: backlog > 1 ? rate(backlog) : 0, hanging: hanging[end - 1],
      };
    });
  }
}
