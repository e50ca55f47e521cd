// Requests to strata-serve, and the stream that reports changes.

const RETRY_MS = 2000;
/** The server reports every 5 s. After a suspend, a stream can be dead without any error. */
const SILENCE_MS = 15000;
/** A browser has only six connections for all tabs. So a hidden tab asks instead of listening. */
const HIDDEN_MS = 30000;
/** A little longer than the server lets a command run. */
const REQUEST_MS = 65000;
/** The HTTP status for a repeat that has come before the first request's answer. */
const STILL_RUNNING = 425;

/** What the server says about itself. `page` is the checksum of the page's files. */
export const server = { person: '', login: '', tree: '', page: '', isNewer: false };

/** The name of the key that the server takes. It is known only while the stream is open. @type {string | null} */
let keyName = null;

/** Keeps the key that the link brings. See http_access.c. */
export function keepKey() {
  const [, name, key] = /^#(strata-[\da-f]{8})=([\da-f]+)$/.exec(location.hash) ?? [];
  if (!name) return;

  localStorage.setItem(name, key);
  history.replaceState(null, '', '/');
}

/** Another server may have taken the port. So a server gets only the key that it has named.
 * @param {AbortSignal} signal */
async function authorization(signal) {
  const name = keyName ?? (await fetch('icon.svg', { method: 'HEAD', signal })).headers.get('Strata-Key-Name');
  return `Bearer ${localStorage.getItem(name ?? '') ?? ''}`;
}

/** Never throws: a lost connection is an error like any other.
 * @param {string} path @param {unknown} body @param {Record<string, string>} headers @returns {Promise<any>} */
export async function post(path, body, headers = {}) {
  try {
    const signal = AbortSignal.timeout(REQUEST_MS);
    const response = await fetch(path, {
      method: 'POST',
      headers: { ...headers, 'Content-Type': 'application/json', Authorization: await authorization(signal) },
      body: JSON.stringify(body),
      signal,
    });
    const reply = await response.json();
    return response.status === STILL_RUNNING ? { error: { ...reply.error, isUnanswered: true } } : reply;
  } catch {
    return {
      error: {
        code: 'outcome_unknown',
        message: 'the server does not answer',
        hint: 'if it has stopped, run `strata serve` again',
        isUnanswered: true,
      },
    };
  }
}

/** Reads the server's events until the stream ends. An EventSource cannot send the key.
 * @param {AbortSignal} signal @param {(name: string, data: string) => void} onEvent */
async function readEvents(signal, onEvent) {
  const response = await fetch('events?entries=no', {
    headers: { Authorization: await authorization(signal) },
    signal,
  });
  if (!response.ok || !response.body) return;

  keyName = response.headers.get('Strata-Key-Name');
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const events = (rest + piece.value).split('\n\n');
    rest = events.pop() ?? '';
    for (const event of events) {
      const [, name, data] = /^event: (\w+)\ndata: ([^\n]*)/m.exec(event) ?? [];
      onEvent(name, data);
    }
  }
}

/** Calls `look` whenever the state or the connection may have changed.
 * @param {() => void} look */
export function listen(look) {
  let stream = new AbortController();
  let timer = 0;

  /** @param {number} ms */
  function lookAndReconnectIn(ms) {
    clearTimeout(timer);
    timer = setTimeout(connect, ms);
    look();
  }

  /** @param {string} name @param {string} data */
  function onEvent(name, data) {
    if (name === 'change') lookAndReconnectIn(SILENCE_MS);
    if (name !== 'hello') return;

    const hello = JSON.parse(data);
    server.isNewer ||= server.page !== '' && server.page !== hello.page;
    Object.assign(server, hello);
  }

  async function connect() {
    stream.abort();
    stream = new AbortController();
    keyName = null;
    lookAndReconnectIn(document.hidden ? HIDDEN_MS : SILENCE_MS);
    if (document.hidden) return;

    const { signal } = stream;
    await readEvents(signal, onEvent).catch(() => {});
    if (signal.aborted) return;

    keyName = null;
    lookAndReconnectIn(RETRY_MS);
  }

  document.addEventListener('visibilitychange', connect);
  connect();
}
