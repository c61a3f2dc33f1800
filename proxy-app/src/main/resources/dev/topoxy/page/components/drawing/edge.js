import {html} from '../../lib/preact.js';

const CORNER = 7;

/** Returns a path along points, with round corners. */
function roundedPath(points) {
  let path = 'M' + points[0].join(' ');
  for (let i = 1; i < points.length - 1; i++) {
    const [[x0, y0], [x, y], [x1, y1]] = points.slice(i - 1, i + 2);
    const before = Math.hypot(x - x0, y - y0) || 1;
    const after = Math.hypot(x1 - x, y1 - y) || 1;
    const radius = Math.min(CORNER, before / 2, after / 2);
    const near = (px, py, length) => `${x + (px - x) * radius / length} ${y + (py - y) * radius / length}`;
    path += `L${near(x0, y0, before)}Q${x} ${y} ${near(x1, y1, after)}`;
  }
  return path + 'L' + points.at(-1).join(' ');
}

/** Returns the same line with a shorter end, so that it does not reach beyond the tip of its arrow. */
function shortened(points, length) {
  const [[x0, y0], [x, y]] = points.slice(-2);
  const whole = Math.hypot(x - x0, y - y0) || 1;
  const part = Math.max(0.1, whole - length) / whole;
  return [...points.slice(0, -1), [x0 + (x - x0) * part, y0 + (y - y0) * part]];
}

function arrow(points, half) {
  const [[x0, y0], [x, y]] = points.slice(-2);
  const angle = Math.atan2(y - y0, x - x0) * 180 / Math.PI;
  return {d: `M0 0L${-half * 1.3} ${-half}V${half}z`, transform: `translate(${x} ${y}) rotate(${angle})`};
}

/** The use of a store, without a direction. */
export function StoreLink({edge}) {
  return html`<path class="store-link ${edge.change ?? ''} ${edge.inferred ? 'inferred' : ''}" d=${roundedPath(edge.points)} />`;
}

/**
 * A path of records. If its rate is known, the width shows the rate, and the dashes move.
 *
 * @param flow `{perSecond, note, tone, unknown, reads}`, or undefined inside a subtopology
 */
export function Edge({edge, flow}) {
  const width = flow?.perSecond > 0 ? 1.6 + Math.log10(flow.perSecond + 1) * 1.04 : edge.change === undefined ? 1.3 : 2;
  const half = flow?.perSecond > 0 ? 1.2 * width + 1.7 : 3.8;
  const line = roundedPath(shortened(edge.points, half * 0.8));
  const kind = [flow?.perSecond > 0 ? 'flow' : 'wire', flow?.tone, flow?.unknown && 'unknown', edge.change,
    edge.inferred && 'inferred'].filter(Boolean).join(' ');
  return html`
    <path class=${kind} stroke-width=${width.toFixed(1)} d=${line} />
    <path class="arrow ${kind}" ...${arrow(edge.points, half)} />
    ${flow?.perSecond > 0 && !edge.inferred && html`
      <path class="motion" stroke-width=${(width * 0.45).toFixed(1)} d=${line}
          style=${{'--duration': Math.max(1, 3.2 - Math.log10(flow.perSecond + 1) * 0.6).toFixed(1) + 's'}} />`}`;
}

/** Marks an edge that is likely, but was not seen. */
export function Inferred({edge}) {
  const [[x0, y0], [x1, y1]] = edge.points.slice(-2);
  return html`
    <g class="guess" transform="translate(${(x0 + x1) / 2} ${(y0 + y1) / 2 - (edge.kind === 'store' ? 0 : 3)})">
      <title>${edge.fromStep === undefined ? 'Inferred from names and their order. Publish the topology to be sure.'
        : 'Inferred, because only this sink chooses its topic for each record.'}</title>
      <circle r="6.5" /><text y="3.5">?</text>
    </g>`;
}

/** The rate of an edge, beside its topic. */
export function Rate({edge, flow}) {
  const [x, y] = flow.reads ? edge.points[0] : edge.points.at(-1);
  const [, yNext] = flow.reads ? edge.points[1] : edge.points.at(-2);
  const below = yNext > y;
  const above = Math.min(18, Math.max(7, (y - yNext) / 2 - 4));
  return html`<text class="rate ${flow.unknown ? 'unknown' : ''}" x=${x + 9}
      y=${below ? y + 14 : y - above}>${flow.note}</text>`;
}
