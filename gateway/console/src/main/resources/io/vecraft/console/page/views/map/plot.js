// The points of a map on a canvas, for the pointer and the keyboard. Coordinates are in the unit square.
import { percent } from "../../lib/format.js";
import { update } from "../../lib/router.js";
import { dark } from "../../lib/theme.js";
import { html, useId, useLayoutEffect, useRef, useState } from "../../lib/ui.js";

/**
 * @typedef {number[]} Point x and y
 * @typedef {number[]} Area left, top, right and bottom
 */

export const WHOLE = [0, 0, 1, 1];
const REACH_PX = 24;
const DRAG_PX = 5;
const KEY_STEP = 0.025;

/** @type {Record<string, Point>} */
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/**
 * @param {Point} point
 * @param {Area} area
 */
export function isInside([x, y], [left, top, right, bottom]) {
  return x >= left && x <= right && y >= top && y <= bottom;
}

/**
 * @param {Point} a
 * @param {Point} b
 */
function areaOf(a, b) {
  return [Math.min(a[0], b[0]), Math.min(a[1], b[1]), Math.max(a[0], b[0]), Math.max(a[1], b[1])];
}

/** @param {number} share */
function clamped(share) {
  return Math.max(0, Math.min(1, share));
}

/**
 * @param {object} props
 * @param {Point[]} props.points
 * @param {(index: number) => string} props.colourOf the name of a CSS variable
 * @param {(index: number) => boolean} props.isFaint
 * @param {{id: string, rank: number, point: Point}[]} props.marks the hits
 * @param {Area} props.view the part that is shown
 * @param {Area | undefined} props.area the selection
 * @param {(area: Area | undefined) => void} props.onSelect
 * @param {(index: number) => void} props.onOpen
 * @param {(index: number) => unknown} props.preview of the record that is pointed at
 */
export function Plot({ points, colourOf, isFaint, marks, view, area, onSelect, onOpen, preview }) {
  const helpId = useId();
  const canvas = useRef(/** @type {HTMLCanvasElement | null} */ (null));
  const [[width, height], setSize] = useState([0, 0]);
  // The cursor follows the pointer or the arrow keys. From an anchor to it, an area is being selected.
  const [{ cursor, anchor, byKeys }, setHand] = useState(/** @type {{cursor?: Point, anchor?: Point, byKeys?: boolean}} */ ({}));
  const isDark = dark.use();

  const [left, top, right, bottom] = view;
  /** @type {(point: Point) => Point} */
  const toShare = ([x, y]) => [(x - left) / (right - left), (y - top) / (bottom - top)];
  /** @type {(share: Point) => Point} */
  const fromShare = ([x, y]) => [left + clamped(x) * (right - left), top + clamped(y) * (bottom - top)];
  /** @type {(a: Point, b: Point) => number} */
  const pixelsBetween = (a, b) => Math.hypot(((a[0] - b[0]) * width) / (right - left), ((a[1] - b[1]) * height) / (bottom - top));
  /** @type {(place: Point, reach: number) => number} */
  const nearest = (place, reach) => {
    let best = -1;
    points.forEach((point, i) => {
      const pixels = pixelsBetween(point, place);
      if (pixels < reach && isInside(point, view)) [best, reach] = [i, pixels];
    });
    return best;
  };

  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setSize([contentRect.width, contentRect.height]));
    if (canvas.current) observer.observe(canvas.current);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    const element = canvas.current;
    const context = element?.getContext("2d");
    if (!element || !context) return;
    Object.assign(element, { width: width * devicePixelRatio, height: height * devicePixelRatio });
    context.scale(devicePixelRatio, devicePixelRatio);
    const visible = points.filter((point) => isInside(point, view)).length;
    const radius = Math.max(1.5, Math.min(6, Math.sqrt((width * height) / (visible || 1)) / 7));
    /** @type {Map<string, string>} */
    const colours = new Map();
    points.forEach((point, i) => {
      const name = colourOf(i);
      if (!colours.has(name)) {
        // A canvas knows neither variables nor themes, so the browser resolves the colour of the element.
        element.style.color = `var(${name})`;
        colours.set(name, getComputedStyle(element).color);
      }
      const [x, y] = toShare(point);
      context.fillStyle = colours.get(name) ?? "";
      context.globalAlpha = isFaint(i) ? 0.22 : 0.85;
      context.beginPath();
      context.arc(x * width, y * height, radius, 0, 2 * Math.PI);
      context.fill();
    });
  }, [points, colourOf, isFaint, view, width, height, isDark]);

  /** @param {PointerEvent} event */
  const placeOf = (event) => fromShare([event.offsetX / width, event.offsetY / height]);
  /** @param {PointerEvent} event */
  const press = (event) => {
    if (event.button !== 0) return;
    canvas.current?.setPointerCapture(event.pointerId);
    setHand({ cursor: placeOf(event), anchor: placeOf(event) });
  };
  /** @param {PointerEvent} event */
  const release = (event) => {
    if (!anchor) return;
    const place = placeOf(event);
    const index = nearest(place, REACH_PX);
    setHand({});
    if (pixelsBetween(anchor, place) >= DRAG_PX) onSelect(areaOf(anchor, place));
    else if (index >= 0) onOpen(index);
    else onSelect(undefined);
  };
  const pointed = cursor && !anchor ? nearest(cursor, byKeys ? Infinity : REACH_PX) : -1;
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    const from = cursor ?? fromShare([0.5, 0.5]);
    if (Object.hasOwn(ARROWS, event.key) && !event.altKey && !event.metaKey) {
      const to = fromShare(toShare(from).map((share, axis) => share + KEY_STEP * ARROWS[event.key][axis]));
      setHand({ cursor: to, anchor: event.shiftKey ? (anchor ?? from) : undefined, byKeys: true });
    } else if (event.key === "Enter" && pointed >= 0) onOpen(pointed);
    else if (event.key === "Escape") onSelect(undefined);
    else return;
    event.preventDefault();
  };
  /** @param {KeyboardEvent} event */
  const onKeyUp = (event) => {
    if (event.key !== "Shift" || !byKeys || !anchor || !cursor) return;
    setHand({ cursor, byKeys });
    onSelect(areaOf(anchor, cursor));
  };

  /** @param {Point} point */
  const at = (point) => ({ left: percent(toShare(point)[0]), top: percent(toShare(point)[1]) });
  const box = anchor && cursor ? areaOf(anchor, cursor) : area;
  const corner = box && toShare(box.slice(2));
  const [x, y] = pointed >= 0 ? toShare(points[pointed]) : [0, 0];
  return html`<div class="plot">
      <canvas
        ref=${canvas}
        tabindex="0"
        role="application"
        aria-label="Map of the records"
        aria-describedby=${helpId}
        onPointerDown=${press}
        onPointerMove=${(/** @type {PointerEvent} */ event) => setHand((hand) => ({ cursor: placeOf(event), anchor: hand.byKeys ? undefined : hand.anchor }))}
        onPointerUp=${release}
        onPointerCancel=${() => setHand({})}
        onPointerLeave=${() => setHand((hand) => (hand.byKeys ? hand : {}))}
        onBlur=${() => setHand({})}
        onKeyDown=${onKeyDown}
        onKeyUp=${onKeyUp}
      ></canvas>
      ${box && corner && html`<div class="selection" style=${{ ...at(box), right: percent(1 - corner[0]), bottom: percent(1 - corner[1]) }}></div>`}
      ${marks
        .filter((mark) => isInside(mark.point, view))
        .reverse()
        .map(({ id, rank, point }) => html`<span key=${id} class="hit-mark num" aria-hidden="true" style=${at(point)} onClick=${() => update({ id })}>${rank}</span>`)}
      ${byKeys && cursor && html`<div class="crosshair" style=${at(cursor)}></div>`}
      ${pointed >= 0 && html`<div class="ring" style=${at(points[pointed])}></div>`}
      <div class="preview ${x > 0.5 ? "leftward" : ""} ${y > 0.5 ? "upward" : ""}" aria-live="polite" style=${pointed >= 0 ? at(points[pointed]) : {}}>
        ${pointed >= 0 && preview(pointed)}
      </div>
    </div>
    <p id=${helpId} class="muted small">
      Near points are similar records. Drag to select an area. Keys: arrows move, <kbd>Shift</kbd> with arrows selects, <kbd>Enter</kbd> opens, <kbd>Esc</kbd> clears.
    </p>`;
}
