// Runs before the page's own scripts. It gives the page a clock that only moves in `proxy.pass()`, and stands between the
// page and the API, where it can hold back or change responses. It builds the event streams from the API's documents.

(() => {
  const TICK_MS = 2000;

  /** Shorter timers belong to the rendering, and to typing. */
  const SHORTEST_TIMER_MS = 400;

  const real = {fetch: window.fetch.bind(window), setTimeout: window.setTimeout.bind(window), clearTimeout: window.clearTimeout.bind(window)};
  const timers = new Map();
  const streams = new Set();
  const pending = new Set();
  let lastTimer = 0;
  let elapsed = 0;
  let diagnosedAfter = 0;

  // The browser's clock is years behind that of the proxy, which starts at ReportedMetrics.NOW.
  Date.now = () => Date.parse('2020-01-01T12:00:00Z') + elapsed;
  const proxyTime = after => new Date(Date.parse('2026-12-17T03:12:40Z') + after).toISOString();

  window.setTimeout = (call, ms = 0) => {
    if (ms < SHORTEST_TIMER_MS) {
      return real.setTimeout(call, ms);
    }
    timers.set(--lastTimer, {call, at: elapsed + ms});
    return lastTimer;
  };
  window.clearTimeout = id => timers.delete(id) || real.clearTimeout(id);

  async function load(path) {
    const loading = real.fetch(path).then(async response => ({response, text: await response.text()}));
    pending.add(loading);
    const {response, text} = await loading.finally(() => pending.delete(loading));
    if (!response.headers.get('Content-Type').includes('json')) {
      return {ok: response.ok, status: response.status, headers: response.headers, text: async () => text};
    }
    const data = JSON.parse(text, (key, value) => key === 'diagnosedAt' ? proxyTime(diagnosedAfter) : value);
    if (data.time !== undefined) {
      data.time = proxyTime(elapsed - elapsed % 10_000);
    }
    const changed = proxy.edit(path, data) ?? data;
    const status = changed.httpStatus ?? response.status;
    return {ok: status === 200, status, headers: response.headers, json: async () => changed, text: async () => JSON.stringify(changed)};
  }

  /** Like the proxy, sends an event if the document has changed, and otherwise a keep-alive. */
  async function send(stream) {
    if (!proxy.holds(stream.path)) {
      const text = await (await load(stream.path)).text();
      if (streams.has(stream)) {
        stream.controller.enqueue(new TextEncoder().encode(text === stream.sent ? ':\n\n' : `data: ${text}\n\n`));
        stream.sent = text;
      }
    }
  }

  function openStream(path, signal) {
    return new Response(new ReadableStream({
      start(controller) {
        const stream = {path, controller};
        streams.add(stream);
        signal.addEventListener('abort', () => streams.delete(stream) && controller.error(signal.reason));
        send(stream);
      },
    }));
  }

  window.fetch = async (address, {signal, method = 'GET', ...options} = {}) => {
    if (method !== 'GET') {
      return real.fetch(address, {signal, method, ...options});
    }
    const path = address.replace('/events?application=', '/applications/').replace(/\/events$/, '/applications');
    proxy.requests.push(path);
    if (path !== address) {
      return openStream(path, signal);
    }
    while (proxy.holds(path)) {
      await new Promise((resume, fail) => {
        window.setTimeout(resume, TICK_MS);
        signal?.addEventListener('abort', () => fail(signal.reason));
      });
    }
    return load(path);
  };

  async function settle() {
    do {
      await Promise.allSettled(pending);
      await new Promise(done => real.setTimeout(done));
    } while (pending.size > 0);
  }

  const proxy = window.proxy = {
    /** The paths that the page has requested. An event stream counts as its document. */
    requests: [],
    diagnoses: true,
    holds: () => false,

    /** Changes a document, or returns another. Its `httpStatus` becomes the status of the response. */
    edit: () => undefined,

    async pass(seconds) {
      for (const end = elapsed + seconds * 1000; elapsed < end;) {
        await settle();
        elapsed += TICK_MS;
        if (proxy.diagnoses && elapsed - diagnosedAfter >= 10_000) {
          diagnosedAfter = elapsed;
        }
        await Promise.all([...streams].map(send));
        await settle();
        [...timers].filter(([, {at}]) => at <= elapsed).forEach(([id, {call}]) => timers.delete(id) && call());
      }
      await settle();
    },
  };
})();
