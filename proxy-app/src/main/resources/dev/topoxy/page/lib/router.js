// The address of a view: #/CLUSTER/applications/NAME/TAB?node=…, so that every view can be shared.

import {useEffect, useState} from './preact.js';
import {encode} from './names.js';

const listeners = new Set();

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** Returns the parts of the current address. */
export function currentRoute() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?', 2);
  const [cluster, view, application, tab] = path.split('/').map(decode);
  const params = Object.fromEntries(new URLSearchParams(query ?? ''));
  return {
    cluster: cluster || undefined,
    view: view === 'lineage' ? 'lineage' : 'applications',
    application: view === 'lineage' ? undefined : application || undefined,
    tab: tab || ('node' in params || 'view' in params ? 'topology' : 'summary'),
    params,
  };
}

/** Returns the address of a view. Parameters without a value are left out. Without a cluster, only the overview exists. */
export function href({cluster, view = 'applications', application, tab, params = {}}) {
  const place = application === undefined ? view === 'lineage' ? [view] : [] : [view, application];
  const path = (cluster === undefined ? [] : [cluster, ...place, tab])
    .filter(segment => segment !== undefined)
    .map(encode);
  const query = Object.entries(params)
    .filter(([, value]) => value !== undefined && value !== '')
    .map(([name, value]) => name + '=' + encode(value));
  return '#/' + path.join('/') + (query.length === 0 ? '' : '?' + query.join('&'));
}

export function navigate(route) {
  location.hash = href(route);
}

/** Changes parameters of the current address without a new entry in the browser's history. */
export function setParams(changes) {
  const route = currentRoute();
  const {tab, ...rest} = route;
  const params = {...route.params, ...changes};
  history.replaceState(null, '', href({...rest, tab: rest.application === undefined ? undefined : tab, params}));
  listeners.forEach(listener => listener());
}

export function useRoute() {
  const [route, setRoute] = useState(currentRoute);
  useEffect(() => {
    const update = () => setRoute(currentRoute());
    listeners.add(update);
    addEventListener('hashchange', update);
    return () => {
      listeners.delete(update);
      removeEventListener('hashchange', update);
    };
  }, []);
  return route;
}
