import {html, useState} from '../lib/preact.js';
import {amount, clock, plural} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {segments} from './sparkline.js';

const MINUTE = 60_000;
const MIN_SPAN_MS = 5 * MINUTE;
const TICK_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 180, 240];
const MAX_TICKS = 7;

/** Returns a round number for the top of the scale, whose half is round too. */
function ceiling(most) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(10, most)));
  return [1, 2, 3, 4, 6, 8, 10].map(factor => factor * unit).find(top => top >= most);
}

/** Returns round times of the local clock between two others. */
function ticks(start, end) {
  const step = MINUTE * (TICK_MINUTES.find(minutes => (end - start) / (minutes * MINUTE) <= MAX_TICKS) ?? TICK_MINUTES.at(-1));
  const zone = new Date(end).getTimezoneOffset() * MINUTE;
  const first = Math.ceil((start - zone) / step) * step + zone;
  return Array.from({length: Math.floor((end - first) / step) + 1}, (unused, i) => first + i * step);
}

/** The lag of a timeline, with a band for each problem and a mark for each other event. Starts where data starts. */
export function LagChart({timeline, highlighted}) {
  const [pointer, setPointer] = useState();
  const {lag: {records, intervalMs}, events} = timeline;
  const end = Date.parse(timeline.to);
  const timeOf = i => end - (records.length - 1 - i) * intervalMs;
  const earliest = Math.min(timeOf(0), ...events.map(({time}) => Date.parse(time) - MIN_SPAN_MS / 20));
  const start = Math.max(Date.parse(timeline.from), Math.min(earliest, end - MIN_SPAN_MS));
  const x = time => Math.max(0, Math.min(100, 100 * (time - start) / (end - start)));
  const most = Math.max(0, ...records);
  const top = ceiling(most);
  const lines = segments(records, (lag, i) => [x(timeOf(i)).toFixed(2), (100 - 100 * lag / top).toFixed(2)]);
  const path = line => 'M' + line.map(point => point.join(' ')).join('L') + 'h0';
  const extent = ({time, last}) => ({left: x(Date.parse(time)) + '%', right: 100 - x(Date.parse(last)) + '%'});
  const classOf = event => `${event.type} ${event.severity} ${event === highlighted ? 'highlighted' : ''}`;

  function move(event) {
    const box = event.currentTarget.getBoundingClientRect();
    setPointer(start + (end - start) * (event.clientX - box.left) / box.width);
  }
  const index = Math.round(records.length - 1 - (end - pointer) / intervalMs);
  const lag = records[index] ?? undefined;
  const at = lag === undefined ? pointer : timeOf(index);
  const label = lines.length === 0 ? 'The lag is unknown'
    : `Records behind since ${clock(start)}: at most ${amount(most)}, now ${records.at(-1) === null ? 'unknown' : amount(records.at(-1))}`;
  return html`
    <div class="lag-chart" role="img" aria-label=${label}>
      <div class="plot" onPointerMove=${move} onPointerLeave=${() => setPointer(undefined)}>
        ${[0, 0.5, 1].map(part => html`<div class="level number" style=${{bottom: 100 * part + '%'}}>
          <span>${lines.length > 0 && amount(top * part)}</span></div>`)}
        ${events.filter(({state, effect}) => state !== undefined && !effect).map(event => html`
          <div class="band ${classOf(event)}" style=${extent(event)} />`)}
        <svg viewBox="0 0 100 100" preserveAspectRatio="none">
          ${lines.map(line => html`
            <path class="area" d="${path(line)}V100H${line[0][0]}z" /><path class="line" d=${path(line)} />`)}
        </svg>
        ${lines.length === 0 && html`<p>The lag is unknown in this period.</p>`}
        ${pointer !== undefined && html`
          <div class="cursor ${x(at) > 60 ? 'late' : ''}" style=${{left: x(at) + '%'}}>
            ${lag !== undefined && html`<i style=${{bottom: 100 * lag / top + '%'}} />`}
            <span class="number">${clock(at, intervalMs < MINUTE)} <b>${lag === undefined ? 'unknown' : plural(lag, 'record')}</b></span>
          </div>`}
      </div>
      <div class="marks">
        ${events.filter(({state}) => state === undefined).map(event => html`
          <i class="${classOf(event)} ${event.count > 1 ? 'repeated' : ''}" style=${extent(event)}
              title="${clock(event.time, true)} ${readable(event.title)}" />`)}
      </div>
      <div class="ticks number">
        ${ticks(start, end).filter(time => x(time) < 97).map(time => html`<span style=${{left: x(time) + '%'}}>${clock(time)}</span>`)}
      </div>
    </div>`;
}
