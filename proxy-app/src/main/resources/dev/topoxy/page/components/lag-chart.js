import {html, useState} from '../lib/preact.js';
import {amount, clock, duration, plural, tilde} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {endingWith, pointsFrom} from '../lib/series.js';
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

/** Divides the lag into `samples`, which end with the current lag, and the `peaks` of the intervals before them. */
function seriesOf({lag, recentLag}, app) {
  const {start, intervalMs, records = []} = (lag.peaks ? recentLag : lag) ?? {};
  const samples = endingWith(pointsFrom(start, intervalMs, records), intervalMs, app, app.lag);
  const peaks = pointsFrom(lag.start, lag.intervalMs, lag.peaks ? lag.records : [])
    .filter(({time, value}) => value !== null && time < samples[0].time)
    .map(({time, value}) => ({time, until: time + lag.intervalMs, value}));
  const meaning = [
    records.length > 0 && `The line has a sample every ${duration(intervalMs)}.`,
    peaks.length > 0 && `A dashed step is the highest lag at any time in its ${duration(lag.intervalMs)}.`,
  ];
  return {samples, peaks, meaning: meaning.filter(Boolean).join(' ')};
}

/** Returns the point that stands for a time, and its text. */
function pointAt(time, {samples, peaks}) {
  if (time >= samples[0].time) {
    const sample = samples.reduce((best, each) => Math.abs(each.time - time) < Math.abs(best.time - time) ? each : best);
    return {...sample, text: clock(sample.time, true)};
  }
  const peak = peaks.find(each => each.time <= time && time < each.until);
  return {time, value: peak?.value ?? null, text: peak ? `${clock(peak.time)} to ${clock(peak.until)}, at most` : clock(time)};
}

/** The lag of a timeline, with a band for each problem and a mark for each other event. Starts where data starts. */
export function LagChart({timeline, app, highlighted}) {
  const [pointer, setPointer] = useState();
  const {events} = timeline;
  const {samples, peaks, meaning} = seriesOf(timeline, app);
  const current = samples.at(-1);
  const end = Math.max(Date.parse(timeline.to), current.time);
  const earliest = Math.min((peaks[0] ?? samples[0]).time, ...events.map(({time}) => Date.parse(time) - MIN_SPAN_MS / 20));
  const start = Math.max(Date.parse(timeline.from), Math.min(earliest, end - MIN_SPAN_MS));
  const x = time => Math.max(0, Math.min(100, 100 * (time - start) / (end - start)));
  const most = Math.max(0, ...[...peaks, ...samples].map(({value}) => value));
  const top = ceiling(most);
  const y = lag => (100 - 100 * lag / top).toFixed(2);
  const lines = segments(samples.map(({value}) => value), (lag, i) => [x(samples[i].time).toFixed(2), y(lag)]);
  const steps = peaks.map(({time, until, value}, i) =>
    `${peaks[i - 1]?.until === time ? 'L' : 'M'}${x(time).toFixed(2)} ${y(value)}H${x(until).toFixed(2)}`);
  const isKnown = lines.length > 0 || peaks.length > 0;
  const path = line => 'M' + line.map(point => point.join(' ')).join('L') + 'h0';
  const extent = ({time, last, state}) =>
    ({left: x(Date.parse(time)) + '%', right: 100 - x(state === 'open' ? end : Date.parse(last)) + '%'});
  const classOf = event => `${event.type} ${event.severity} ${event === highlighted ? 'highlighted' : ''}`;

  function move(event) {
    const box = event.currentTarget.getBoundingClientRect();
    setPointer(start + (end - start) * (event.clientX - box.left) / box.width);
  }
  const pointed = pointer && pointAt(pointer, {samples, peaks});
  const latest = `${current.value === null ? 'Unknown' : tilde(app, 'lag') + amount(current.value)} at ${clock(current.time, true)}.`;
  const label = isKnown ? `Records behind since ${clock(start)}: at most ${amount(most)}. ${latest}` : 'The lag is unknown';
  return html`
    <div class="lag-chart" role="img" aria-label=${label}>
      <div class="plot" onPointerMove=${move} onPointerLeave=${() => setPointer(undefined)}>
        ${[0, 0.5, 1].map(part => html`<div class="level number" style=${{bottom: 100 * part + '%'}}>
          <span>${isKnown && amount(top * part)}</span></div>`)}
        ${events.filter(({state, effect}) => state !== undefined && !effect).map(event => html`
          <div class="band ${classOf(event)}" style=${extent(event)} />`)}
        <svg viewBox="0 0 100 100" preserveAspectRatio="none">
          ${peaks.length > 0 && html`<path class="peaks" d=${steps.join('')} />`}
          ${lines.map(line => html`
            <path class="area" d="${path(line)}V100H${line[0][0]}z" /><path class="line" d=${path(line)} />`)}
        </svg>
        ${!isKnown && html`<p>The lag is unknown in this period.</p>`}
        ${pointed && html`
          <div class="cursor ${x(pointed.time) > 60 ? 'late' : ''}" style=${{left: x(pointed.time) + '%'}}>
            ${pointed.value !== null && html`<i style=${{bottom: 100 * pointed.value / top + '%'}} />`}
            <span class="number">${pointed.text} <b>${pointed.value === null ? 'unknown' : plural(pointed.value, 'record')}</b></span>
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
    </div>
    ${isKnown && html`<p class="chart-caption"><b class="number">${latest}</b> ${meaning}</p>`}`;
}
