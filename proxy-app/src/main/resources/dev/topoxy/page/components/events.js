import {html} from '../lib/preact.js';
import {clock, duration, listing} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {encode, readable} from '../lib/names.js';
import {Command} from './command.js';
import {Icon, Mark} from './icons.js';
import {Sentence} from './text.js';

const ICONS = {joined: 'plus', left: 'minus', timed_out: 'close', rebalance: 'swap', error: 'bolt',
  reset: 'swap', repeat: 'swap', version: 'application', downtime: 'minus'};

/** Returns the type of an event. The API lists a time in which Topoxy saw nothing among the errors. */
export function typeOf({type, kind}) {
  return kind === 'NOT_OBSERVED' ? 'downtime' : type;
}

/** Loads the last minutes of the timeline of an application, and keeps them up to date. */
export function useTimeline(cluster, application, minutes) {
  return useJson(`clusters/${encode(cluster)}/applications/${encode(application)}/timeline?minutes=${minutes}`);
}

/** Says how a problem has ended. */
function State({event}) {
  const lasted = duration(Date.parse(event.last) - Date.parse(event.time));
  if (event.state === 'open') {
    return html`<span class="chip ${event.effect ? '' : event.severity}">Open</span>`;
  }
  return event.state === 'ended'
    ? html`<span class="chip">Ended ${clock(event.last)}${event.count === 1 && ', after ' + lasted}</span>`
    : html`<span class="chip" title="No proxy was running when it ended">Last seen ${clock(event.last)}</span>`;
}

/** Says how often an event has happened. The title of a join names one instance, so it is not what was repeated. */
function Repeats({event: {type, state, count, last}}) {
  const text = state !== undefined || type === 'error'
    ? count.toLocaleString('en') + ' times'
    : (count - 1).toLocaleString('en') + ' more like it';
  return html`<span class="chip">${text}${state === undefined && ' until ' + clock(last)}</span>`;
}

/** What was known at one time of an event. */
function Entry({time, title, text, command, effect}) {
  return html`
    <div class="entry">
      <time class="number" datetime=${time}>${clock(time, true)}</time>
      <div>
        ${title !== undefined && html`<p class="title"><${Sentence} text=${title} /></p>`}
        <p><${Sentence} text=${text} /></p>
        ${command !== undefined && !effect && html`<${Command} text=${command} />`}
      </div>
    </div>`;
}

/** The first words about an event, and below them what has changed. A title is only repeated if it has changed. */
function Course({event}) {
  const {text, command, effect, count, instances, writtenAt, changes = []} = event;
  const isNew = (change, i) => change.title !== (changes[i - 1] ?? event).title || change.text === '';
  return html`
    ${writtenAt !== undefined && text !== ''
      ? html`<${Entry} time=${writtenAt} text=${text} command=${command} effect=${effect} />`
      : html`<p><${Sentence} text=${text} /></p>${command !== undefined && !effect && html`<${Command} text=${command} />`}`}
    ${count > 1 && instances.length > 1 && html`<p>Among them: ${listing(instances.map(name => readable(name, 40)), 4)}.</p>`}
    ${changes.map((change, i) => html`<${Entry} ...${change} title=${isNew(change, i) ? change.title : undefined} />`)}
    ${event.state === 'ended' && count === 1 && changes.length > 0 && html`<${Entry} time=${event.last} title="Ended" text="" />`}`;
}

function Event({event, brief, onPoint}) {
  const {severity, state, count} = event;
  const type = typeOf(event);
  return html`
    <li class="${type} ${severity} ${state ?? ''} ${event.effect ? 'effect' : ''}"
        onPointerEnter=${() => onPoint(event)} onPointerLeave=${() => onPoint(undefined)}>
      <time class="number" datetime=${event.time}>${clock(event.time, !brief)}</time>
      <span class="symbol">${state === undefined ? html`<${Icon} name=${ICONS[type]} />` : html`<${Mark} state=${severity} />`}</span>
      <div>
        <p class="title">
          <span>${event.effect && 'Effect: '}<${Sentence} text=${event.title} /></span>
          ${count > 1 && html`<${Repeats} event=${event} />`}
          ${state !== undefined && html`<${State} event=${event} />`}
        </p>
        ${!brief && html`<${Course} event=${event} />`}
      </div>
    </li>`;
}

/**
 * Events of a timeline, in the given order.
 *
 * @param brief whether to show only their titles
 * @param onPoint called with the event under the pointer
 */
export function Events({events, brief, onPoint = () => {}}) {
  return html`
    <ol class="events ${brief ? 'brief' : ''}">
      ${events.map(event => html`<${Event} key=${event.type + event.kind + event.time} event=${event} brief=${brief}
          onPoint=${onPoint} />`)}
    </ol>`;
}
