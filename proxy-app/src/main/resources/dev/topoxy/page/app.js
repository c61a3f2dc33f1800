import {html, render, useEffect, useLayoutEffect, useRef, useState} from './lib/preact.js';
import {getText, whenUnauthorized} from './lib/api.js';
import {CallerContext} from './lib/caller.js';
import {useEvents, useJson, useStale} from './lib/live.js';
import {encode, readable} from './lib/names.js';
import {currentRoute, useRoute} from './lib/router.js';
import {lazy} from './components/lazy.js';
import {Main} from './components/main.js';
import {NotLoaded, ShortageBanner, StaleBanner} from './components/messages.js';
import {TopBar} from './components/top-bar.js';
import {Login} from './views/login.js';
import {Overview} from './views/overview.js';

/** Time for the browser to paint the first view before it loads the next one. */
const PRELOAD_DELAY_MS = 300;

const loadApplication = async () => (await import('./views/application.js')).Application;
const Application = lazy(loadApplication);
const Lineage = lazy(async () => (await import('./views/lineage.js')).Lineage);

/** Returns the path of the events of a view, and that of the same data as a document. */
function livePaths(cluster, {application}) {
  const base = 'clusters/' + encode(cluster);
  return application === undefined
    ? [base + '/events', base + '/applications']
    : [`${base}/events?application=${encode(application)}`, `${base}/applications/${encode(application)}`];
}

function title({view, application, tab}) {
  const other = view === 'lineage' ? 'Lineage' : 'Applications';
  return (application === undefined ? other : readable(application, 60) + ', ' + tab) + ' - Topoxy';
}

/** Everything except the login: the top bar, and the view for the current address. */
function Page() {
  const route = useRoute();
  const list = useJson('clusters');
  const clusters = list.data?.clusters.map(each => each.cluster) ?? [];
  const cluster = route.cluster ?? clusters[0];
  const live = useEvents(...cluster === undefined ? [] : livePaths(cluster, route));
  const stale = useStale();

  const loaded = live.data !== undefined;
  useEffect(() => {
    if (loaded) {
      setTimeout(() => loadApplication().catch(() => {}), PRELOAD_DELAY_MS);
    }
  }, [loaded]);

  const place = [route.cluster, route.view, route.application, route.tab].join('/');
  const previous = useRef(place);
  // Before the effects of the view, which may scroll to what is selected.
  useLayoutEffect(() => {
    document.title = title(route);
    if (previous.current !== place) {
      previous.current = place;
      scrollTo(0, 0);
      document.getElementById('main')?.focus({preventScroll: true});
    }
  }, [place]);

  const View = route.application !== undefined ? Application : route.view === 'lineage' ? Lineage : Overview;
  return html`
    <div class=${stale ? 'app is-stale' : 'app'}>
      <a class="skip-link" href="#main" onClick=${event => {
        event.preventDefault();
        document.getElementById('main').focus();
      }}>Skip to content</a>
      <${TopBar} clusters=${clusters} cluster=${cluster} route=${route} live=${live} stale=${stale} />
      ${stale?.reason && html`<${StaleBanner} source=${stale} />`}
      ${live.data?.shortages && html`<${ShortageBanner} shortages=${live.data.shortages} />`}
      ${cluster === undefined
        ? html`
          <${Main} class="page">
            ${list.data === undefined ? html`<${NotLoaded} what="clusters" source=${list} />` : html`
              <div class="card message"><h2>Nothing to show</h2>
                <p>Topology descriptions and live metrics are disabled for all clusters.</p></div>`}
          </${Main}>`
        : html`<${View} key=${cluster + '/' + route.application} cluster=${cluster} route=${route} live=${live} />`}
    </div>`;
}

function SignedIn() {
  const caller = useJson('caller');
  return html`<${CallerContext.Provider} value=${caller.data}><${Page} /></${CallerContext.Provider}>`;
}

function App() {
  const [login, setLogin] = useState();
  useEffect(() => whenUnauthorized(refusal => setLogin({refusal})), []);
  return login === undefined
    ? html`<${SignedIn} />`
    : html`<${Login} refusal=${login.refusal} onToken=${() => setLogin(undefined)} />`;
}

/** Requests early what takes longest, if the page opens with an application. The proxy keeps the drawing for the view. */
function prepareApplication({cluster, application, tab}) {
  if (application !== undefined) {
    if (tab === 'topology') {
      getText(`clusters/${encode(cluster)}/groups/${encode(application)}/drawing`).catch(() => {});
    }
    loadApplication().catch(() => {});
  }
}

prepareApplication(currentRoute());
render(html`<${App} />`, document.body);
