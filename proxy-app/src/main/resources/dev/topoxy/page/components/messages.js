// What the page shows while it has no data, or only old data.

import {html, useEffect, useState} from '../lib/preact.js';
import {age, clock} from '../lib/format.js';
import {Sentence} from './text.js';

function useNow() {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 500);
    return () => clearInterval(timer);
  }, []);
  return now;
}

function Countdown({until}) {
  const seconds = Math.ceil((until - useNow()) / 1000);
  return seconds > 0 ? `Trying again in ${age(seconds * 1000)}.` : 'Trying again.';
}

export function Loading({what, overdue}) {
  return html`
    <div class="skeleton" role="status">
      ${overdue && html`<p>The proxy has not responded yet.</p>`}
      <i /><i /><i /><i /><i /><i />
      <span class="visually-hidden">Loading ${what}</span>
    </div>`;
}

/** The cause of a failure, the next attempt if there is one, and a button for an attempt at once. */
export function Failure({title, source}) {
  return html`
    <div class="card message" role="alert">
      <h2>${title}</h2>
      <p><${Sentence} text=${source.error.message} /> ${source.retryAt !== undefined && html`
        <span aria-live="off"><${Countdown} until=${source.retryAt} /></span>`}</p>
      <button class="button" type="button" onClick=${source.retry}>Try now</button>
    </div>`;
}

/** What a view shows while it has no data. */
export function NotLoaded({what, source}) {
  return source.error === undefined
    ? html`<${Loading} what=${what} overdue=${source.overdue} />`
    : html`<${Failure} title=${`The ${what} cannot be loaded`} source=${source} />`;
}

/** Says how old the oldest data on the page is, and why. */
export function StaleBanner({source}) {
  return html`
    <div class="stale-banner" role="alert">
      <span>
        <b>No update since ${clock(source.asOf)}.</b> <${Sentence} text=${source.reason} />${' '}
        <span aria-live="off">
          What you see is up to ${age(useNow() - source.asOf)} old. <${Countdown} until=${source.retryAt} />
        </span>
      </span>
      <button class="button" type="button" onClick=${source.retry}>Try now</button>
    </div>`;
}

/** Names what the proxy lacks, such as memory or rights, with their effect and the fix. */
export function ShortageBanner({shortages}) {
  return html`
    <div class="shortage-banner" role="status">
      <span><b>Numbers may be incomplete.</b> <${Sentence} text=${shortages.join(' ')} /></span>
    </div>`;
}
