// Places the cells of the map: a band for the slots, then one per zone. No node moves during a
// replay. While there is room, a shard is a column through all bands; otherwise bands are packed.

const MAP_LEFT = 74;
const BAND_GAP = 5;
const BAND_PADDING = 4;
const MIN_BAND_HEIGHT = 30;
const MIN_COLUMN_WIDTH = 20;
const MIN_ROW_HEIGHT = 18;
const MAX_BANDS = 6;

function bandsOf(run) {
  const nodes = run.zone.map((_, node) => node);
  if (run.zones.length === 1 || run.zones.length > MAX_BANDS) return [{name: "Nodes", nodes}];
  return run.zones.map((name, zone) => (
    {name: `Zone ${name}`, nodes: nodes.filter(node => run.zone[node] === zone)}));
}

// A cell has its centre, its size, and its row and column within its band.
function columnLayout(run, bands, width, height) {
  const header = 18;
  const strip = 34;
  const cellWidth = Math.min((width - MAP_LEFT - 2 * BAND_PADDING) / run.shards, 140);
  const rows = [];
  for (const band of bands) {
    const depths = Array(run.shards).fill(0);
    for (const node of band.nodes) rows[node] = depths[run.shard[node]]++;
    band.rows = Math.max(...depths);
  }
  const room = height - header - strip - bands.length * (BAND_GAP + 2 * BAND_PADDING);
  const cellHeight = room / bands.reduce((sum, band) => sum + band.rows, 0);
  if (cellWidth < MIN_COLUMN_WIDTH || cellHeight < MIN_ROW_HEIGHT) return null;
  const x = shard => (MAP_LEFT + width) / 2 + (shard + 0.5 - run.shards / 2) * cellWidth;
  const cells = [];
  let top = header + strip;
  for (const band of bands) {
    band.top = top + BAND_GAP;
    band.height = band.rows * cellHeight + 2 * BAND_PADDING;
    top = band.top + band.height;
    for (const node of band.nodes) {
      const [row, column] = [rows[node], run.shard[node]];
      const y = band.top + BAND_PADDING + (row + 0.5) * cellHeight;
      cells[node] = {x: x(column), y, row, column};
    }
  }
  return {
    columns: true, bands, cells, cellWidth, cellHeight,
    size: Math.round(Math.min(cellWidth * 0.7, cellHeight * (cellHeight < 44 ? 0.75 : 0.5), 36)),
    strip: {top: header, height: strip, width: cellWidth - 3, cellHeight: 26},
    slots: run.members.map((_, shard) => ({x: x(shard), y: header + strip / 2})),
  };
}

function packedLayout(run, bands, width, height) {
  const inner = width - MAP_LEFT - 2 * BAND_PADDING;
  const counts = [run.shards, ...bands.map(band => band.nodes.length)];
  const heightsAt = cell => counts.map(count => Math.max(MIN_BAND_HEIGHT,
    Math.ceil(count / Math.floor(inner / cell)) * cell + 2 * BAND_PADDING));
  const total = cell => heightsAt(cell).reduce((a, b) => a + b + BAND_GAP);
  let cell = 30;
  while (cell > 2 && total(cell) > height) cell -= 0.5;
  const perRow = Math.floor(inner / cell);
  const left = Math.round((MAP_LEFT + width - perRow * cell) / 2);
  const spare = Math.max(0, height - total(cell)) / counts.length;
  let top = 0;
  const [strip, ...places] = heightsAt(cell).map((least, i) => {
    const place = {top, height: least + spare};
    const first = Math.round(top + (place.height - Math.ceil(counts[i] / perRow) * cell) / 2);
    place.cellOf = index => {
      const [row, column] = [Math.floor(index / perRow), index % perRow];
      return {x: left + (column + 0.5) * cell, y: first + (row + 0.5) * cell, row, column};
    };
    top += place.height + BAND_GAP;
    return place;
  });
  const cells = [];
  bands.forEach((band, i) => {
    Object.assign(band, places[i]);
    band.nodes.forEach((node, index) => { cells[node] = band.cellOf(index); });
  });
  const size = cell - (cell > 12 ? 3 : 1);
  return {
    columns: false, bands, cells, cellWidth: cell, cellHeight: cell, size,
    strip: {...strip, width: size, cellHeight: size},
    slots: run.members.map((_, shard) => strip.cellOf(shard)),
  };
}

function layOutMap(run, width, height) {
  const bands = bandsOf(run);
  return columnLayout(run, bands, width, height) || packedLayout(run, bands, width, height);
}

// Returns a path around each group of adjacent cells on the same side; see `sides` of a fault.
function outlineOfSides({bands, cells, cellWidth, cellHeight}, sides) {
  let [fill, edges] = ["", ""];
  const [w, h] = [px(cellWidth), px(cellHeight)];
  for (const band of bands) {
    const sideAt = new Map(band.nodes.map(node => [`${cells[node].row} ${cells[node].column}`,
      sides[node]]));
    for (const node of band.nodes.filter(member => sides[member] !== "0")) {
      const {x, y, row, column} = cells[node];
      const [left, top] = [px(x - w / 2), px(y - h / 2)];
      const differs = (rows, columns) =>
        sideAt.get(`${row + rows} ${column + columns}`) !== sides[node];
      fill += box(left, top, w, h);
      if (differs(-1, 0)) edges += `M${left} ${top}h${w}`;
      if (differs(1, 0)) edges += `M${left} ${px(top + h)}h${w}`;
      if (differs(0, -1)) edges += `M${left} ${top}v${h}`;
      if (differs(0, 1)) edges += `M${px(left + w)} ${top}v${h}`;
    }
  }
  return {fill, edges};
}
