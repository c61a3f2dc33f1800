// Data that stays up to date while the page is visible. Layout effects request it before the browser paints.

import {useLayoutEffect, useRef, useState} from './preact.js';
import {ApiError, getText, serverSentEvents} from './api.js';

const MAX_DELAY_MS = 10_000;
const OLD_MS = 30_000;

/** Returns the last data with the current time of the proxy. Events come only when something else has changed. */
function unchanged({data, receivedAt}) {
  return data && {...data, time: new Date(Date.parse(data.time) + Date.now() - receivedAt).toISOString()};
}

/**
 * Keeps a connection for server-sent events, and publishes its state: `status` is connecting, live or lost. The last data
 * remains when the connection is lost. A hidden tab has no connection.
 */
function connect(path, publish) {
  let state = {status: 'connecting'};
  let connection = new AbortController();
  let timer;
  let failures = 0;

  function update(changes) {
    state = {...state, ...changes};
    publish(state);
  }

  async function open() {
    close();
    const {signal} = connection = new AbortController();
    try {
      for await (const data of serverSentEvents(path, signal)) {
        failures = 0;
        update({status: 'live', data: data ?? unchanged(state), receivedAt: Date.now(), error: undefined});
      }
      throw new ApiError('The proxy closed the connection.');
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      const delay = error.retryAfterMs ?? Math.min(500 * 2 ** failures, MAX_DELAY_MS);
      failures++;
      // A restart of the proxy is not worth a warning, but old data is.
      if (failures > 1 || state.data === undefined || Date.now() - state.receivedAt > OLD_MS) {
        update({status: 'lost', error, retryAt: Date.now() + delay});
      }
      timer = setTimeout(open, delay);
    }
  }

  function close() {
    clearTimeout(timer);
    connection.abort();
  }

  function toggle() {
    if (document.hidden) {
      close();
    } else {
      open();
    }
  }

  document.addEventListener('visibilitychange', toggle);
  toggle();
  return {
    retry: open,
    close() {
      document.removeEventListener('visibilitychange', toggle);
      close();
    },
  };
}

/** Returns the state of {@link connect} for a path, and `retry()`. Without a path there is no connection. */
export function useEvents(path) {
  const [state, setState] = useState({});
  const connection = useRef();
  useLayoutEffect(() => {
    if (path === undefined) {
      return undefined;
    }
    connection.current = connect(path, next => setState({...next, path}));
    return () => connection.current.close();
  }, [path]);
  const current = state.path === path && path !== undefined ? state : {status: 'connecting'};
  return {...current, retry: () => connection.current?.retry()};
}

/**
 * Returns the document at a path as `data`, or the `error` of the last request. Repeats failed requests while the page is
 * visible, unless the error is permanent. `data` remains the same object while the document does not change.
 *
 * @param parse converts the text of the document to `data`
 * @param everyMs time after which a successful request is repeated
 * @param revision a new value loads the document again
 */
function useDocument(path, parse, {everyMs, revision} = {}) {
  const [state, setState] = useState({});
  const retry = useRef(() => {});
  useLayoutEffect(() => {
    if (path === undefined) {
      return undefined;
    }
    const controller = new AbortController();
    let timer;
    let failures = 0;
    async function load() {
      clearTimeout(timer);
      let delay = everyMs;
      try {
        const text = await getText(path, controller.signal);
        failures = 0;
        setState(before => {
          const same = before.path === path && before.text === text;
          return same && before.error === undefined ? before : {path, text, data: same ? before.data : parse(text)};
        });
      } catch (error) {
        if (controller.signal.aborted) {
          return;
        }
        delay = error.permanent ? undefined : error.retryAfterMs ?? Math.min(1000 * 2 ** failures, MAX_DELAY_MS);
        failures++;
        const retryAt = delay && Date.now() + delay;
        // After a permanent error, old data would never be replaced.
        setState(before => ({...before.path === path && !error.permanent ? before : {path}, error, retryAt}));
      }
      if (delay !== undefined && !controller.signal.aborted) {
        timer = setTimeout(loadWhenVisible, delay);
      }
    }
    function loadWhenVisible() {
      if (document.hidden) {
        document.addEventListener('visibilitychange', loadWhenVisible, {once: true, signal: controller.signal});
      } else {
        load();
      }
    }
    retry.current = load;
    load();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [path, everyMs, revision]);
  const current = state.path === path && path !== undefined ? state : {};
  return {...current, retry: () => retry.current()};
}

/** Loads a JSON document, see {@link useDocument}. */
export function useJson(path, options) {
  return useDocument(path, JSON.parse, options);
}

/** Loads a text, see {@link useDocument}. */
export function useText(path, options) {
  return useDocument(path, String, options);
}
