// All data that the page shows is loaded here. It is refreshed while the page is visible, and is stale when the refresh is
// overdue. A connection can prove that data is old, but never that it is current: only the time of the data does.

import {useLayoutEffect, useRef, useState} from './preact.js';
import {pollText, serverSentEvents, whyOverdue} from './api.js';

/** Time between two requests for a document. */
const REFRESH_MS = 10_000;

/** A slow document is requested less often, so that the page keeps the proxy busy for at most a tenth of the time. */
const SLOWEST_REFRESH_MS = 30_000;

/** Time after which a proxy that should have responded counts as silent. One that hangs keeps its connections open. */
const SILENT_MS = 12_000;

/** The proxy diagnoses each application at least every ten seconds. This allows for one delayed diagnosis. */
const MAX_DIAGNOSIS_AGE_MS = 20_000;

/** Time for the first response after the page was hidden, before the page blames the proxy for its old data. */
const RETURN_MS = 2_000;

/** The proxy rounds the `time` of its responses down to this. */
const TIME_STEP_MS = 10_000;

const MAX_DELAY_MS = 10_000;
const POLL_MS = 5_000;
const STREAM_AGAIN_MS = 60_000;

/** The state of each source that the page shows. */
const states = new Map();
const watchers = new Set();

/** Returns between three and five quarters of a time, so that pages that failed together do not return together. */
function spread(ms) {
  return ms * (0.75 + Math.random() / 2);
}

/**
 * Loads data again and again, and publishes its state. A hidden tab requests nothing.
 *
 * The state has the last `data`, and `asOf`, the time at which it was true. If the data should have been replaced by now,
 * the state is `overdue`, and `reason` says why, once that is known. While requests fail, it has their `error`, and `retryAt` unless the error is
 * permanent. All times are by the browser's clock.
 *
 * @param feed an async generator that makes one attempt. It yields `{data, asOf, expiresAt, nextInMs}` whenever it hears from
 *     the proxy. `nextInMs` is the time until the next attempt.
 */
class Source {
  #last = {};
  #failure = {};
  #failures = 0;
  #heardAt = 0;
  #silentAt = Date.now() + SILENT_MS;
  #patientUntil = 0;
  #attempt = new AbortController();
  #timer;
  #watchdog;

  constructor(feed, publish) {
    this.feed = feed;
    this.publish = publish;
    document.addEventListener('visibilitychange', this.#toggle);
    this.#toggle();
  }

  async refresh() {
    this.#abort();
    const {signal} = this.#attempt = new AbortController();
    let delay;
    try {
      for await (const received of this.feed(signal)) {
        signal.throwIfAborted();
        delay = received.nextInMs;
        this.#receive(received);
      }
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      delay = this.#fail(error);
    }
    if (delay !== undefined && !signal.aborted) {
      this.#timer = setTimeout(() => this.refresh(), delay);
    }
  }

  close() {
    document.removeEventListener('visibilitychange', this.#toggle);
    clearTimeout(this.#watchdog);
    this.#abort();
    states.delete(this);
    watchers.forEach(watcher => watcher());
  }

  #receive(received) {
    this.#last = received;
    this.#failure = {};
    this.#failures = 0;
    this.#heardAt = Date.now();
    this.#silentAt = this.#heardAt + (received.nextInMs ?? 0) + SILENT_MS;
    this.#update();
  }

  /** Returns the time until the next attempt, if there is one. */
  #fail(error) {
    const delay = error.permanent ? undefined : error.retryAfterMs ?? Math.min(500 * 2 ** this.#failures, MAX_DELAY_MS);
    this.#failures++;
    // With status 404, the subject is gone, or the caller may no longer see it.
    if (error.permanent || error.status === 404) {
      this.#last = {};
    }
    // A single failure, as in a quick restart of the proxy, is not worth a warning.
    if (this.#failures > 1 || this.#last.data === undefined) {
      this.#failure = {error, retryAt: delay && Date.now() + delay};
    }
    this.#update();
    return delay;
  }

  #update() {
    const now = Date.now();
    const {data, asOf, expiresAt = Infinity} = this.#last;
    const {error} = this.#failure;
    const overdue = error !== undefined || now >= Math.min(this.#silentAt, expiresAt);
    const expired = this.#heardAt >= expiresAt ? 'Topoxy has no newer diagnosis.' : undefined;
    const lateness = now >= this.#silentAt ? whyOverdue() : expired;
    const reason = error?.message ?? (now >= this.#patientUntil ? lateness : undefined);
    const state = {data, asOf, overdue, reason, ...this.#failure};
    states.set(this, state);
    this.publish(state);
    watchers.forEach(watcher => watcher());

    clearTimeout(this.#watchdog);
    const next = Math.min(...[this.#silentAt, expiresAt, this.#patientUntil].filter(time => time > now));
    if (next < Infinity) {
      this.#watchdog = setTimeout(() => this.#update(), next - now);
    }
  }

  #abort() {
    clearTimeout(this.#timer);
    this.#attempt.abort();
  }

  #toggle = () => {
    if (document.hidden) {
      this.#abort();
    } else {
      this.#patientUntil = Date.now() + RETURN_MS;
      this.#update();
      this.refresh();
    }
  };
}

/** Returns a feed for a document. Its data remains the same object while the document does not change. */
function documentFeed(path, parse) {
  let last = {};
  return async function* (signal) {
    const asOf = Date.now();
    const text = await pollText(path, signal);
    last = text === last.text ? last : {text, data: parse(text)};
    yield {data: last.data, asOf, nextInMs: Math.min(SLOWEST_REFRESH_MS, Math.max(REFRESH_MS, 10 * (Date.now() - asOf)))};
  };
}

/** Returns when an application was diagnosed, or the latest of a list. Data without a diagnosis has its own time. */
export function timeOf(data) {
  const diagnoses = (data.applications ?? [data]).flatMap(({diagnosedAt}) => diagnosedAt ?? []).map(Date.parse);
  return diagnoses.length === 0 ? Date.parse(data.time) : Math.max(...diagnoses);
}

/** Returns a feed for the server-sent events of applications. While it gets no events, it polls the same data. */
function eventFeed(path, pollPath) {
  let streamAt = 0;
  // How far the proxy's clock is ahead, at least. A response may have been delayed, but is never from the future.
  let ahead = -Infinity;

  function dated(data) {
    ahead = Math.max(ahead, Math.max(Date.parse(data.time), timeOf(data)) - Date.now());
    const asOf = timeOf(data) - ahead;
    return {data, asOf, expiresAt: asOf + MAX_DIAGNOSIS_AGE_MS};
  }

  async function poll(signal) {
    const askedAt = Date.now();
    const data = JSON.parse(await pollText(pollPath, signal));
    // A response is never older than its request. This corrects the difference after one of the clocks was set.
    ahead = Math.min(ahead, Date.parse(data.time) + TIME_STEP_MS - askedAt);
    return dated(data);
  }

  return async function* (signal) {
    if (Date.now() >= streamAt) {
      let last;
      try {
        for await (const data of serverSentEvents(path, signal)) {
          // A keep-alive has no data, and leaves the last data as old as it is.
          last = data === undefined ? last : dated(data);
          yield last ?? {};
          if (data !== undefined && Date.now() + ahead - Date.parse(data.time) > MAX_DIAGNOSIS_AGE_MS) {
            // The stream delivers old events, or a clock was set. A poll helps in both cases.
            break;
          }
        }
      } catch {
        // If the proxy is at fault, the poll gets the reason.
      }
      streamAt = last === undefined && !signal.aborted ? Date.now() + spread(STREAM_AGAIN_MS) : 0;
    }
    try {
      yield {...await poll(signal), nextInMs: spread(POLL_MS)};
    } catch (error) {
      streamAt = 0;
      // Applications come and go, so even a list that is too large may fit later.
      throw Object.assign(error, {permanent: false});
    }
  };
}

/**
 * Returns the state of a {@link Source}, and `retry()`. Layout effects request the data before the browser paints.
 *
 * @param path identifies the data. Without it, nothing is loaded.
 * @param revision a new value refreshes the data at once
 */
function useSource(path, newFeed, revision) {
  const [state, setState] = useState({});
  const source = useRef();
  // First, so that a source that has only just been created is not refreshed.
  useLayoutEffect(() => {
    source.current?.refresh();
  }, [revision]);
  useLayoutEffect(() => {
    if (path === undefined) {
      return undefined;
    }
    source.current = new Source(newFeed(), next => setState({...next, path}));
    return () => {
      source.current.close();
      source.current = undefined;
    };
  }, [path]);
  return {...state.path === path ? state : {}, retry: () => source.current?.refresh()};
}

/** Follows the events at a path. `pollPath` has the same data as a document. See {@link useSource}. */
export function useEvents(path, pollPath) {
  return useSource(path, () => eventFeed(path, pollPath));
}

/** Follows a JSON document, see {@link useSource}. */
export function useJson(path, revision) {
  return useSource(path, () => documentFeed(path, JSON.parse), revision);
}

/** Like {@link useJson}, but a new `round` asks again, and has no data until the proxy has answered. */
export function useAnswer(path, round) {
  return useSource(`${round} ${path}`, () => documentFeed(path, JSON.parse));
}

/** Follows a text, see {@link useSource}. */
export function useText(path, revision) {
  return useSource(path, () => documentFeed(path, String), revision);
}

/** Returns the state of the oldest stale data on the page, or undefined if all is current. Its `retry()` refreshes all. */
export function useStale() {
  const [oldest, setOldest] = useState();
  useLayoutEffect(() => {
    const watcher = () => setOldest([...states.values()].filter(isStale).sort((one, other) => one.asOf - other.asOf)[0]);
    watchers.add(watcher);
    return () => watchers.delete(watcher);
  }, []);
  return oldest && {...oldest, retry: () => states.forEach((state, source) => isStale(state) && source.refresh())};
}

function isStale({data, overdue}) {
  return overdue && data !== undefined;
}
