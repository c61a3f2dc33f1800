import {html, useEffect, useState} from '../lib/preact.js';
import {useJson} from '../lib/live.js';
import {withStorage} from '../lib/storage.js';
import {Main} from './main.js';
import {Loading} from './messages.js';

/** A module that fails again this soon after a reload has not failed because the proxy was down. */
const RELOAD_PAUSE_MS = 30_000;

function reloadUnlessJustDone() {
  if (Math.abs(Date.now() - sessionStorage.getItem('reloaded')) > RELOAD_PAUSE_MS) {
    sessionStorage.setItem('reloaded', Date.now());
    location.reload();
  }
}

/** A browser does not request a module again that has failed. So this reloads the page once the proxy responds. */
function Incomplete() {
  const responds = useJson('caller').data !== undefined;
  useEffect(() => {
    if (responds) {
      withStorage(reloadUnlessJustDone);
    }
  }, [responds]);
  return html`
    <div class="card message" role="alert">
      <h2>The page is incomplete</h2>
      <p>The proxy did not respond while this view was loaded.${!responds && ' It opens as soon as the proxy is back.'}</p>
      <button class="button" type="button" onClick=${() => location.reload()}>Reload the page</button>
    </div>`;
}

/** Returns a view whose module is loaded when it is opened for the first time, so that the first view appears sooner. */
export function lazy(load) {
  let View;
  return function LazyView(props) {
    const [state, setState] = useState();
    useEffect(() => {
      if (View === undefined) {
        load().then(loaded => {
          View = loaded;
          setState('loaded');
        }, () => setState('failed'));
      }
    }, []);
    return View !== undefined ? html`<${View} ...${props} />` : html`
      <${Main} class="page">${state === 'failed' ? html`<${Incomplete} />` : html`<${Loading} what="view" />`}</${Main}>`;
  };
}
