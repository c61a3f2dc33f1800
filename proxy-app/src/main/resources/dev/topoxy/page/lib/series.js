// Values over time for the charts, as lists of `{time, value}`. An unknown value is null.

import {timeOf} from './live.js';

/** The history is recorded with a delay. If it lacks more values than this, the chart has a gap before its last point. */
const MAX_MISSING = 3;

/** Returns the points of values at regular intervals from a start. */
export function pointsFrom(start, intervalMs, values) {
  return values.map((value, i) => ({time: Date.parse(start) + i * intervalMs, value}));
}

/** Returns the points of a series in an application's history, since a time. */
export function historyPoints({end, intervalMs}, values, since) {
  return values.map((value, i) => ({time: Date.parse(end) - (values.length - 1 - i) * intervalMs, value}))
    .filter(({time}) => time >= since);
}

/** Returns points that end with a current figure of an application, at the time of that figure. */
export function endingWith(points, intervalMs, app, value = null) {
  const now = timeOf(app);
  const earlier = points.filter(({time}) => time < now);
  const gap = now - earlier.at(-1)?.time > MAX_MISSING * intervalMs;
  return [...earlier, ...gap ? [{time: earlier.at(-1).time + intervalMs, value: null}] : [], {time: now, value}];
}
