import {html} from '../lib/preact.js';
import {readable} from '../lib/names.js';

/** The states that are worth showing, most urgent first. Running members and current partitions show nothing. */
const STATES = new Map([
  ['blocked', {tone: 'critical', meaning: 'Its member runs, but commits none of the waiting records.'}],
  ['held', {tone: 'critical', meaning: 'Its records wait behind an open transaction.'}],
  ['unattended', {tone: 'warning', meaning: 'Its member is silent, or it has none.'}],
  ['behind', {tone: 'warning', meaning: 'Its member runs, but records should have been committed by now.'}],
  ['restoring', {tone: 'restoring', meaning: 'Its task restores state.'}],
  ['rebalancing', {tone: 'info', meaning: 'It waits for an assignment.'}],
  ['unknown', {tone: '', meaning: 'Topoxy cannot tell.'}],
  ['silent', {tone: 'warning', meaning: 'It misses heartbeats, but keeps its partitions until its session ends.'}],
  ['joining', {tone: 'info', meaning: 'It waits for a rebalance.'}],
  ['gone', {tone: '', meaning: 'It has left the group.'}],
]);

/** Returns whether a partition has another state than "current". */
export function isUnusual({state}) {
  return STATES.has(state);
}

function isAlarming(tone) {
  return tone === 'critical' || tone === 'warning';
}

/**
 * The state of a member or partition, after a space. Its tooltip explains it. If a problem colours the lag beside it,
 * pass that colour as `severity`. An alarming state then has the same colour.
 */
export function State({of, count, why, severity}) {
  const {tone: own, meaning} = STATES.get(of) ?? {};
  const tone = isAlarming(own) && isAlarming(severity) ? severity : own;
  return meaning !== undefined && html`${' '}<span class="chip state ${tone}"
      title=${readable([meaning, why].filter(Boolean).join(' ').replaceAll('`', ''), 2000)}>${count && count + ' '}${of}</span>`;
}

/** The most urgent state of some partitions, with the number of those that have it. */
export function WorstState({partitions, severity}) {
  const worst = [...STATES.keys()].find(name => partitions.some(({state}) => state === name));
  const matching = partitions.filter(({state}) => state === worst);
  return html`<${State} of=${worst} count=${matching.length} why=${matching[0]?.whyUnknown} severity=${severity} />`;
}
