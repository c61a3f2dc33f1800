import {html} from '../lib/preact.js';
import {amount, clock, duration} from '../lib/format.js';
import {timeOf} from '../lib/live.js';
import {endingWith, historyPoints} from '../lib/series.js';
import {segments} from './sparkline.js';
import {Name} from './text.js';

const MAX_INTERRUPTIONS = 8;

/** Marks that are closer than this percentage of the axis would cover each other. */
const MARK_DISTANCE = 3;

const TICK_MINUTES = {10: 2, 30: 5, 60: 10};
const REASONS = {restoring: ['restoring', ', restoring'], stuck: ['warning', ', restore stuck'], moved: ['', '']};

/** Returns the instances that caused a rebalance by joining or leaving. */
function instancesOf({cause, instances = []}) {
  return cause === 'assignment' ? [] : instances;
}

/**
 * Returns when an instance was a member: a list of `{from, to}`. It is derived from the rebalances that it caused, and
 * so claims nothing about the time from which they may be missing.
 *
 * @param current its members now, or undefined if it has left
 */
function presence(name, current, {rebalances, rebalancesSince}, now) {
  const own = rebalances.filter(rebalance => instancesOf(rebalance).includes(name))
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  const periods = [];
  const knownSince = rebalancesSince === undefined ? -Infinity : Date.parse(rebalancesSince);
  let from = own[0]?.cause === 'joined' ? undefined : knownSince;
  for (const {cause, time, interruptions} of own) {
    const at = Date.parse(time);
    if (cause === 'joined') {
      from ??= at;
    } else if (from !== undefined) {
      const silent = cause === 'timed_out' ? Math.min(at, ...interruptions.map(each => Date.parse(each.from))) : at;
      periods.push({from, to: silent}, {from: silent, to: at, lost: true});
      from = undefined;
    }
  }
  if (current !== undefined) {
    const waiting = current.find(({waitingSince}) => waitingSince !== undefined)?.waitingSince;
    const version = current[0].version;
    periods.push({
      from: waiting !== undefined ? Date.parse(waiting) : from ?? Date.parse(own.at(-1)?.time),
      to: now,
      waiting: waiting !== undefined,
      text: version === undefined ? '' : waiting === undefined ? 'Version ' + version : version + ', waiting',
    });
  }
  return periods;
}

/** Returns a mark for each run of rebalances, oldest first, with the numbers of its `first` and `last` one. */
function marksOf(newestFirst, place) {
  const marks = [];
  for (const {number, time} of newestFirst.toReversed()) {
    const at = place(Date.parse(time));
    if (at - marks.at(-1)?.at < MARK_DISTANCE) {
      marks.at(-1).last = number;
    } else {
      marks.push({at, first: number, last: number});
    }
  }
  return marks;
}

function Lag({history, app, start, place, tone}) {
  const points = history ? endingWith(historyPoints(history, history.lag, start), history.intervalMs, app, app.lag) : [];
  const values = points.map(({value}) => value);
  const most = Math.max(100, ...values);
  const lines = segments(values, (value, i) => [(10 * place(points[i].time)).toFixed(1), (44 - value / most * 40).toFixed(1)]);
  const path = line => 'M' + line.map(point => point.join(' ')).join('L');
  return lines.length > 0 && html`
    <svg class="sparkline ${tone}" viewBox="0 0 1000 46" preserveAspectRatio="none" aria-hidden="true">
      <title>A sample every ${duration(history.intervalMs)}</title>
      ${lines.map(line => html`
        <path class="area" d="${path(line)}V46H${line[0][0]}z" />
        <path class="line" d=${path(line)} vector-effect="non-scaling-stroke" />`)}
    </svg>`;
}

/** Memberships, interruptions and lag of an application on one time axis. The table below it has the same events. */
export function Timeline({app, instances, history, minutes}) {
  const now = Math.max(Date.parse(app.time), timeOf(app));
  const start = now - minutes * 60_000;
  const place = time => Math.min(100, Math.max(0, (time - start) / (now - start) * 100));
  const span = (from, to) => ({'--from': place(from) + '%', '--width': place(to) - place(from) + '%'});
  const recent = app.rebalances.filter(({time}) => Date.parse(time) >= start);
  const names = new Set([...instances.map(({name}) => name), ...recent.flatMap(instancesOf)]);
  const members = name => instances.find(each => each.name === name)?.threads;
  const interruptions = app.rebalances.flatMap(rebalance => rebalance.interruptions)
    .map(({tasks, reason, from, to}) => ({
      tasks,
      reason,
      from: Date.parse(from),
      to: to === undefined ? now : Date.parse(to),
      open: to === undefined,
    }))
    .filter(({to}) => to >= start)
    .sort((a, b) => a.from - b.from);
  const step = TICK_MINUTES[minutes] * 60_000;
  const firstTick = Math.ceil(start / step) * step;
  const ticks = Array.from({length: 7}, (_, i) => firstTick + i * step).filter(time => time < now - step / 2);
  const tone = app.problems.some(({kind}) => kind === 'falling_behind') ? 'critical' : '';
  return html`
    <div class="card timeline" role="img"
        aria-label="Timeline from ${clock(start)} to ${clock(now)}. The table below lists the same events.">
      <div class="label lag-label">
        <b>Records behind</b>${app.lag !== undefined && html` <span
          class="number ${tone && 'text-' + tone}">${amount(app.lag)}</span>`}</div>
      <div class="track lag"><${Lag} history=${history} app=${app} start=${start} place=${place} tone=${tone} /></div>
      <div class="group">Instances</div>
      ${[...names].slice(0, 40).map(name => html`
        <div class="label"><b><${Name} of=${name} length=${40} /></b></div>
        <div class="track">
          ${presence(name, members(name), app, now).filter(({to, from}) => to > start && to > from).map(period => html`
            <span class="period ${period.lost ? 'lost' : period.waiting ? 'waiting' : ''}"
                style=${span(period.from, period.to)}>${period.text}</span>`)}
        </div>`)}
      ${interruptions.length > 0 && html`
        <div class="group">Interrupted ${app.kind === 'consumer' ? 'partitions' : 'tasks'}</div>`}
      ${interruptions.slice(-MAX_INTERRUPTIONS).map(({tasks, from, to, reason, open}) => {
        const [className, text] = REASONS[reason] ?? REASONS.moved;
        const left = place(from) > 50;
        return html`
          <div class="label number"
              title=${tasks.join(' ')}>${tasks.slice(0, 5).join(' ')}${tasks.length > 5 && ` and ${tasks.length - 5} more`}</div>
          <div class="track">
            <span class="interruption ${className}" style=${span(from, to)} />
            <em class="${left ? 'left' : ''} ${className && 'text-' + className}"
                style=${{'--from': place(left ? from : to) + '%'}}>
              ${duration(to - from)}${open && text}
            </em>
          </div>`;
      })}
      <div class="axis">
        ${ticks.map(time => html`<span style=${{'--from': place(time) + '%'}}>${clock(time)}</span>`)}
        <span style=${{'--from': '100%'}}>${clock(now)}</span>
      </div>
      <div class="events">
        ${marksOf(recent, place).map(({at, first, last}) => html`<span key=${first} style=${{'--from': at + '%'}}>
          <b>${first === last ? first : first + '–' + last}</b></span>`)}
      </div>
    </div>`;
}
