// Requests to the API of the admin port. Paths are relative, so that the page works behind a reverse proxy.

import {withStorage} from './storage.js';

const NO_RESPONSE = 'The proxy does not respond.';
const LATE_RESPONSE = 'The proxy is running, but this answer is late. It may be waiting for the brokers.';

/** The proxy sends something on each event stream at least every three seconds. */
const ALIVE_MS = 6_000;

const SILENCE_MS = 45_000;
const FIRST_EVENT_MS = 5_000;

/** The last token that the proxy has accepted. Only that one survives a reload. */
let accepted = withStorage(() => sessionStorage.getItem('token')) ?? '';
let token = accepted;
let onUnauthorized = () => {};
let streamedAt = -Infinity;

/** An error response, or a proxy that does not respond. If it is `permanent`, another attempt would fail, too. */
class ApiError extends Error {
  constructor(message, status, retryAfterSeconds, permanent = false) {
    super(message);
    this.status = status;
    this.permanent = permanent;
    this.retryAfterMs = retryAfterSeconds > 0 ? retryAfterSeconds * 1000 : undefined;
  }
}

/** Calls back when a request needs a token. The argument says why the page's token is refused, if it has one. */
export function whenUnauthorized(callback) {
  onUnauthorized = callback;
}

export function setToken(text) {
  // Copied text can contain invisible characters, which are not allowed in a header.
  token = text.replace(/[^\x21-\x7e]/g, '');
  keep('');
}

function keep(valid) {
  accepted = valid;
  withStorage(() => sessionStorage.setItem('token', valid));
}

function whyRefused() {
  return token === accepted ? 'Your token is no longer valid. It was revoked or replaced.' : 'This token is not correct.';
}

async function request(path, signal, method = 'GET', body = undefined) {
  const sent = token;
  let response;
  try {
    const headers = sent === '' ? {} : {Authorization: 'Bearer ' + sent};
    response = await fetch('api/v1/' + path, {method, body, signal, headers, redirect: 'manual'});
  } catch (error) {
    throw signal?.aborted ? error : new ApiError(NO_RESPONSE);
  }
  if (!response.ok) {
    const problem = await response.json().catch(() => ({}));
    if (response.type === 'opaqueredirect' || [401, 403].includes(response.status) && problem.detail === undefined) {
      throw new ApiError('The reverse proxy asks you to sign in. Reload the page.', response.status);
    }
    if (response.status === 401) {
      onUnauthorized(token === '' ? undefined : whyRefused());
    }
    const retryAfter = response.headers.get('Retry-After');
    // Without a detail, the response may come from a reverse proxy while Topoxy restarts.
    const permanent = [400, 503].includes(response.status) && retryAfter === null && problem.detail !== undefined;
    throw new ApiError(problem.detail ?? 'The proxy responded with status ' + response.status + '.', response.status,
        Number(retryAfter), permanent);
  }
  if (sent === token && token !== accepted) {
    keep(token);
  }
  return response;
}

/** Says why a response is overdue. An event stream shows whether the proxy itself is silent. */
export function whyOverdue() {
  return Date.now() - streamedAt < ALIVE_MS ? LATE_RESPONSE : NO_RESPONSE;
}

/** Like {@link getText}, but fails if the proxy stays silent. */
export async function pollText(path, signal) {
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), SILENCE_MS);
  try {
    return await getText(path, AbortSignal.any([signal, silence.signal]));
  } catch (error) {
    throw silence.signal.aborted ? new ApiError(whyOverdue()) : error;
  } finally {
    clearTimeout(timer);
  }
}

/** Sends a text, and returns the JSON of the response. */
export async function postText(path, text) {
  return (await request(path, undefined, 'POST', text)).json();
}

/** Deletes something, and returns the JSON of the response. */
export async function remove(path) {
  return (await request(path, undefined, 'DELETE')).json();
}

export async function getText(path, signal) {
  return (await request(path, signal)).text();
}

/**
 * Yields the data of server-sent events until the connection ends, and undefined for each comment that keeps it alive.
 * EventSource cannot send the token, and hides the reason of a failure.
 */
export async function* serverSentEvents(path, signal) {
  const silence = new AbortController();
  let timer;
  function expectData(ms) {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(), ms);
  }
  try {
    // The first event comes at once, unless a reverse proxy holds it back.
    expectData(FIRST_EVENT_MS);
    const response = await request(path, AbortSignal.any([signal, silence.signal]));
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let unread = '';
    for (;;) {
      const {done, value} = await reader.read();
      if (done) {
        return;
      }
      // The proxy sends a comment every few seconds. Without any, the connection is lost although it looks open.
      expectData(SILENCE_MS);
      streamedAt = Date.now();
      unread += value;
      const messages = unread.split(/\r?\n\r?\n/);
      unread = messages.pop();
      for (const message of messages) {
        const data = message.split(/\r?\n/).filter(line => line.startsWith('data:')).map(line => line.slice(5)).join('\n');
        yield data === '' ? undefined : JSON.parse(data);
      }
    }
  } finally {
    clearTimeout(timer);
  }
}
