import {html, useEffect, useRef, useState} from '../lib/preact.js';
import {clock, duration} from '../lib/format.js';

const HEIGHT = 94;

/** Resolves a color of the stylesheet for a canvas. */
function color(element, value) {
  element.style.color = value;
  const resolved = getComputedStyle(element).color;
  element.style.color = '';
  return resolved;
}

function translucent(rgb) {
  const [red, green, blue] = rgb.match(/[\d.]+/g);
  return `rgba(${red}, ${green}, ${blue}, .14)`;
}

/** Draws a dashed line with a text for each event. */
function drawEvents(plot, events, element) {
  const {ctx, bbox} = plot;
  const ratio = devicePixelRatio;
  ctx.save();
  ctx.strokeStyle = color(element, 'var(--quiet)');
  ctx.fillStyle = color(element, 'var(--soft)');
  ctx.font = 11 * ratio + 'px ' + getComputedStyle(element).fontFamily;
  ctx.lineWidth = ratio;
  ctx.setLineDash([2 * ratio, 3 * ratio]);
  for (const {time, text} of events) {
    const x = Math.round(plot.valToPos(time / 1000, 'x', true));
    if (x > bbox.left && x < bbox.left + bbox.width) {
      ctx.beginPath();
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
      ctx.stroke();
      const left = x > bbox.left + bbox.width / 2;
      ctx.textAlign = left ? 'right' : 'left';
      ctx.fillText(text, x + (left ? -6 : 6) * ratio, bbox.top + 11 * ratio);
    }
  }
  ctx.restore();
}

function options(element, events, tone, onCursor) {
  const line = () => color(element, `var(--${tone === '' ? 'flow' : tone + '-solid'})`);
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [6, 4, 2, 0],
    legend: {show: false},
    cursor: {y: false, drag: {x: false, y: false}, points: {size: 7}},
    scales: {y: {range: (plot, least, most) => [0, Math.max(1, most * 1.05)]}},
    axes: [{show: false}, {show: false}],
    series: [{}, {stroke: line, fill: () => translucent(line()), width: 2, points: {show: false}}],
    hooks: {
      draw: [plot => drawEvents(plot, events.current, element)],
      setCursor: [plot => onCursor(plot.cursor.idx ?? undefined)],
    },
  };
}

/**
 * A chart of values over time. The value under the pointer is shown above it.
 *
 * @param points list of `{time, value}`
 * @param intervalMs the usual time between two points
 * @param format converts a value to text
 * @param events list of `{time, text}`
 */
export function Chart({points, intervalMs, label, format, tone = '', events = []}) {
  const element = useRef();
  const plot = useRef();
  const currentEvents = useRef(events);
  const [cursor, setCursor] = useState();
  currentEvents.current = events;
  const times = points.map(({time}) => time / 1000);
  const values = points.map(({value}) => value);
  const data = useRef();
  data.current = [times, values];

  useEffect(() => {
    let removed = false;
    const redraw = () => plot.current?.redraw();
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    import('../vendor/uplot/uPlot.esm.js').then(({default: UPlot}) => {
      if (!removed) {
        plot.current = new UPlot(options(element.current, currentEvents, tone, setCursor), data.current, element.current);
      }
    });
    const observer = new ResizeObserver(() => plot.current?.setSize({width: element.current.clientWidth, height: HEIGHT}));
    observer.observe(element.current);
    addEventListener('themechange', redraw);
    scheme.addEventListener('change', redraw);
    return () => {
      removed = true;
      observer.disconnect();
      removeEventListener('themechange', redraw);
      scheme.removeEventListener('change', redraw);
      plot.current?.destroy();
      plot.current = undefined;
    };
  }, [tone]);
  useEffect(() => plot.current?.setData(data.current), [points]);

  const value = cursor === undefined ? undefined : values[cursor];
  return html`
    <figure class="chart">
      <div ref=${element} role="img" aria-label=${label} />
      <div class="time-range number">
        <span>${clock(points[0].time)}</span><span>a sample every ${duration(intervalMs)}</span>
        <span>${clock(points.at(-1).time, true)}</span>
      </div>
      <figcaption class="number" hidden=${value === undefined || value === null}>
        ${value !== undefined && value !== null && html`${clock(times[cursor] * 1000, true)} <b>${format(value)}</b>`}
      </figcaption>
    </figure>`;
}
