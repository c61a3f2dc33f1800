// Numbers and times as text. A no-break space keeps a number and its unit on one line.

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const UNITS = [[999_500_000, 1e9, '\u00a0G'], [999_500, 1e6, '\u00a0M'], [1000, 1e3, '\u00a0k'], [0, 1, '']];

/** Formats an amount: 412, 2.3 k, 118 k, 1.2 M. With `precise`, amounts below 100 keep a decimal: 11.8 k. */
export function amount(value, precise = false) {
  if (value > 0 && value < 0.05) {
    return '<\u00a00.1';
  }
  const [, unit, suffix] = UNITS.find(([from]) => value >= from) ?? UNITS.at(-1);
  const scaled = value / unit;
  const decimals = unit === 1 ? Number(scaled < 10 && scaled % 1 >= 0.05) : Number(scaled < (precise ? 99.95 : 9.95));
  return scaled.toFixed(decimals) + suffix;
}

/** Returns the mark of an estimate, if the API lists a field among the `estimates` of its owner. */
export function tilde({estimates = []}, field) {
  return estimates.includes(field) ? '~' : '';
}

/** Returns how long the oldest record has waited. A lower bound of less than a second says nothing, and is left out. */
export function timeBehind({lagMs, estimates = []}) {
  return lagMs < 1000 && estimates.includes('lagMs') ? undefined : lagMs;
}

export function rate(perSecond, precise) {
  return amount(perSecond, precise) + '/s';
}

export function percent(ratio) {
  return Math.round(ratio * 100) + '\u00a0%';
}

export function plural(number, noun) {
  return number.toLocaleString('en') + '\u00a0' + noun + (number === 1 ? '' : 's');
}

/**
 * Formats a duration: 40 ms, 2.1 s, 48 s, 1 min 50 s, 90 min, 3 h, 7 days. The proxy's texts have the same format
 * (HumanReadable.duration).
 */
export function duration(ms) {
  const seconds = Math.floor(ms / 1000);
  if (ms > 0 && seconds === 0) {
    return Math.max(1, Math.floor(ms)) + '\u00a0ms';
  }
  if (seconds < 60) {
    return (seconds < 10 ? Math.max(0, Math.round(ms / 100) / 10) : seconds) + '\u00a0s';
  }
  if (ms < 2 * HOUR) {
    const tens = ms < 10 * MINUTE ? Math.floor(seconds % 60 / 10) * 10 : 0;
    return Math.floor(ms / MINUTE) + '\u00a0min' + (tens > 0 ? ` ${tens}\u00a0s` : '');
  }
  const hours = Math.floor(ms / HOUR);
  return ms < 2 * DAY ? hours + '\u00a0h' : Math.round(hours / 24) + '\u00a0days';
}

/** Like {@link duration}, for one that is only known in whole seconds. */
export function age(ms) {
  return duration(Math.floor(ms / 1000) * 1000);
}

export function clock(time, withSeconds = false) {
  // The first call of toLocaleTimeString would delay the first view.
  const at = new Date(time);
  const parts = [at.getHours(), at.getMinutes(), at.getSeconds()].slice(0, withSeconds ? 3 : 2);
  return parts.map(part => String(part).padStart(2, '0')).join(':');
}

/** Returns the time zone of the browser, in which the page shows all times: UTC, UTC+1, UTC-3:30. */
export function zone(time) {
  const east = -new Date(time).getTimezoneOffset();
  const [hours, minutes] = [Math.floor(Math.abs(east) / 60), Math.abs(east) % 60];
  return east === 0 ? 'UTC' : `UTC${east < 0 ? '-' : '+'}${hours}${minutes === 0 ? '' : ':' + minutes}`;
}

function daysBetween(time, now) {
  return Math.round((new Date(now).setHours(0, 0, 0, 0) - new Date(time).setHours(0, 0, 0, 0)) / DAY);
}

function date(time, now) {
  const sameYear = new Date(time).getFullYear() === new Date(now).getFullYear();
  return new Date(time).toLocaleDateString('en-GB', {day: 'numeric', month: 'short', ...sameYear ? {} : {year: 'numeric'}});
}

/** Formats a time for a list: 9 min ago, yesterday, 6 days ago, 3 Dec. */
export function ago(time, now) {
  const days = daysBetween(time, now);
  const passed = now - Date.parse(time);
  return passed < MINUTE ? 'just now' : days <= 0 ? age(passed) + ' ago' : days === 1 ? 'yesterday'
    : days < 7 ? days + '\u00a0days ago' : date(time, now);
}

/** Formats the day of a time: Today, Yesterday, 9 Dec. */
export function day(time, now) {
  const days = daysBetween(time, now);
  return days === 0 ? 'Today' : days === 1 ? 'Yesterday' : date(time, now);
}

/** Formats a time for a history: Today, 03:08, or 9 Dec, 14:20. */
export function moment(time, now) {
  return day(time, now) + ', ' + clock(time);
}

const DEPLOYMENT_STATES = {waiting: 'is waiting', refused: 'was rejected', expired: 'has waited too long'};

/** Describes the deployment of an application: Version 5 is waiting. */
export function deploymentTitle({version, state, switchesProtocol}) {
  const numbered = version === undefined ? 'A new version' : 'Version ' + version;
  return (switchesProtocol ? 'The switch to the streams protocol' : numbered) + ' ' + DEPLOYMENT_STATES[state];
}

/** Returns the title of a problem. That of a deployment contains the version, and an effect is marked as one. */
export function problemTitle({kind, title, effect}, {deployment}) {
  if (effect) {
    return 'Effect: ' + title;
  }
  return kind.startsWith('deployment') && deployment !== undefined ? deploymentTitle(deployment) : title;
}

/** Joins names to a part of a sentence: a, b and c. */
export function listing(names, most = 3) {
  const shown = names.length > most + 1 ? [...names.slice(0, most), names.length - most + ' more'] : names;
  return shown.length < 2 ? shown.join('') : shown.slice(0, -1).join(', ') + ' and ' + shown.at(-1);
}
