// Lays vectors out in two dimensions, and reports the layout while it improves. The library is no module, so this is a classic worker.

/** @type {any} */
const worker = self;
worker.importScripts("../../vendor/umap.js");

const NEIGHBOURS = 15;
const EPOCHS = 250;
const REPORT_MS = 150;

/** The same records give the same map, so that a link to an area shows the same. */
function seededRandom() {
  let state = 1;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

/**
 * @param {ArrayLike<number>} a
 * @param {ArrayLike<number>} b
 */
function distance(a, b) {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += (a[i] - b[i]) * (a[i] - b[i]);
  return Math.sqrt(sum);
}

/**
 * Scales the points into the unit square, with a margin.
 * @param {number[][]} points
 */
function scaled(points) {
  const [xs, ys] = [0, 1].map((axis) => {
    const values = points.map((point) => point[axis]);
    const [min, max] = [Math.min(...values), Math.max(...values)];
    return values.map((value) => (max > min ? 0.04 + (0.92 * (value - min)) / (max - min) : 0.5));
  });
  return xs.map((x, i) => [x, ys[i]]);
}

worker.onmessage = (/** @type {MessageEvent<Float32Array[]>} */ { data: rows }) => {
  // UMAP needs neighbours. So few records stand on a circle.
  if (rows.length < 4) {
    worker.postMessage({ points: scaled(rows.map((_, i) => [Math.cos(2 * i), Math.sin(2 * i)])), progress: 1 });
    return;
  }
  const nNeighbors = Math.min(NEIGHBOURS, Math.ceil(rows.length / 3));
  const umap = new worker.UMAP.UMAP({ nNeighbors, nEpochs: EPOCHS, minDist: 0.15, random: seededRandom(), distanceFn: distance });
  const epochs = umap.initializeFit(rows);
  let reported = performance.now();
  for (let epoch = 1; epoch <= epochs; epoch++) {
    umap.step();
    if (epoch < epochs && performance.now() - reported < REPORT_MS) continue;
    reported = performance.now();
    worker.postMessage({ points: scaled(umap.getEmbedding()), progress: epoch / epochs });
  }
};
