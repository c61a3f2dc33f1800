import {html, useState} from '../lib/preact.js';
import {setToken} from '../lib/api.js';
import {useCaller} from '../lib/caller.js';
import {clock, zone} from '../lib/format.js';
import {timeOf} from '../lib/live.js';
import {readable} from '../lib/names.js';
import {href, navigate} from '../lib/router.js';
import {useMenu} from '../lib/shortcuts.js';
import {withStorage} from '../lib/storage.js';
import {Icon} from './icons.js';
import {Search} from './search.js';

const STATUS = {
  connecting: ['connecting', 'Connecting'],
  live: ['live-now', 'Live'],
  stale: ['stale', 'Stale'],
  lost: ['lost', 'No data'],
};

function ClusterPicker({clusters, cluster, route}) {
  if (clusters.length < 2) {
    return html`<span class="cluster"><span title="Cluster">${cluster}</span></span>`;
  }
  return html`
    <label class="cluster">
      <span class="visually-hidden">Cluster</span>
      <select value=${cluster} onChange=${event => navigate({cluster: event.target.value, view: route.view})}>
        ${clusters.map(name => html`<option value=${name}>${name}</option>`)}
      </select>
      <${Icon} name="chevronDown" />
    </label>`;
}

function signOut() {
  setToken('');
  location.reload();
}

/** Shows who has signed in, and which applications they see. */
function Account() {
  const caller = useCaller();
  const {ref, open, setOpen} = useMenu();
  if (caller === undefined || caller.login === 'none') {
    return null;
  }
  const patterns = list => list.includes('*') ? 'all applications' : list.join(', ');
  return html`
    <details class="account" ref=${ref} open=${open} onToggle=${event => setOpen(event.target.open)}>
      <summary><${Icon} name="user" /><span>${readable(caller.name, 40)}</span></summary>
      <div class="card">
        <dl>
          <dt>Signed in as</dt><dd>${readable(caller.name)}</dd>
          ${['view', 'publish', 'administer'].filter(role => caller[role].length > 0).map(role => html`
            <dt>May ${role}</dt><dd>${patterns(caller[role])}</dd>`)}
        </dl>
        ${caller.login === 'token' && html`<button class="button" type="button" onClick=${signOut}>Sign out</button>`}
      </div>
    </details>`;
}

function switchTheme() {
  const root = document.documentElement;
  const dark = (root.dataset.theme || (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light')) === 'dark';
  root.dataset.theme = dark ? 'light' : 'dark';
  withStorage(() => localStorage.setItem('theme', root.dataset.theme));
  dispatchEvent(new Event('themechange'));
}

function statusOf(live, stale) {
  if (live.data === undefined) {
    return live.overdue ? 'lost' : 'connecting';
  }
  return stale ? 'stale' : 'live';
}

export function TopBar({clusters, cluster, route, live, stale}) {
  const [searching, setSearching] = useState(false);
  const [className, text] = STATUS[statusOf(live, stale)];
  const time = live.data && timeOf(live.data);
  return html`
    <header class="top-bar">
      <a class="logo" href=${href({cluster})} aria-label="Topoxy, all applications">
        <svg viewBox="0 0 20 20" aria-hidden="true">
          <path d="M4.5 5h11M10 5v9.5" stroke="currentColor" stroke-width="2" fill="none" />
          <circle cx="4.5" cy="5" r="3" fill="var(--accent)" /><circle cx="15.5" cy="5" r="3" fill="var(--accent)" />
          <circle cx="10" cy="15" r="3.3" fill="currentColor" />
        </svg>
        <span>Topoxy</span>
      </a>
      <${ClusterPicker} clusters=${clusters} cluster=${cluster} route=${route} />
      <nav class="main-nav" aria-label="Main">
        <a href=${href({cluster})} aria-current=${route.view === 'applications' ? 'page' : undefined}>Applications</a>
        <a href=${href({cluster, view: 'lineage'})}
            aria-current=${route.view === 'lineage' ? 'page' : undefined}>Lineage</a>
      </nav>
      <${Search} cluster=${cluster} open=${searching} onOpen=${setSearching} />
      <button class="icon-button search-toggle" type="button" aria-label="Search" onClick=${() => setSearching(true)}>
        <${Icon} name="search" />
      </button>
      <span class="live ${className}">
        <span role="status"><span class="beat" aria-hidden="true" /><span class="text">${text}</span></span>
        ${live.data && html`<span class="time quiet number" title="Time of the figures">${clock(time, true)} ${zone(time)}</span>`}
      </span>
      <${Account} />
      <button class="icon-button" type="button" aria-label="Switch between light and dark" onClick=${switchTheme}>
        <${Icon} name="theme" />
      </button>
    </header>`;
}
