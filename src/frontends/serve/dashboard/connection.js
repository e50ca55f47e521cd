// Requests to strata-serve, and the stream that reports changes.

const RETRY_MS = 2000;
/** The server reports every 5 s. After a suspend, a stream can be dead without any error. */
const SILENCE_MS = 15000;
/** A browser has only six connections for all tabs. So a hidden tab asks instead of listening. */
const HIDDEN_MS = 30000;
/** A little longer than the server lets a command run. */
const REQUEST_MS = 65000;

/** What the server says about itself. `page` is the checksum of the page's files. */
export const server = { person: '', login: '', tree: '', page: '', isNewer: false };

/** Keeps the second half of the key, which the link brings. See http_access.c. */
export function keepProof() {
  if (!location.hash.startsWith('#proof=')) return;
  localStorage.setItem('proof', location.hash.slice('#proof='.length));
  history.replaceState(null, '', '/');
}

/** Never throws: a lost connection is an error like any other.
 * @param {string} path @param {unknown} body @returns {Promise<any>} */
export async function post(path, body) {
  try {
    const response = await fetch(path, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Strata-Proof': localStorage.getItem('proof') ?? '' },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_MS),
    });
    return await response.json();
  } catch {
    return {
      error: {
        code: 'outcome_unknown',
        message: 'the server does not answer',
        hint: 'if it has stopped, run `strata serve` again',
      },
    };
  }
}

/** Calls `look` whenever the state or the connection may have changed.
 * @param {() => void} look */
export function listen(look) {
  /** @type {EventSource | undefined} */
  let stream;
  let timer = 0;

  /** @param {number} ms */
  function lookAndReconnectIn(ms) {
    clearTimeout(timer);
    timer = setTimeout(connect, ms);
    look();
  }

  function connect() {
    stream?.close();
    lookAndReconnectIn(document.hidden ? HIDDEN_MS : SILENCE_MS);
    if (document.hidden) return;
    stream = new EventSource('events?entries=no');
    stream.addEventListener('change', () => lookAndReconnectIn(SILENCE_MS));
    stream.addEventListener('error', () => lookAndReconnectIn(RETRY_MS));
    stream.addEventListener('hello', event => {
      const hello = JSON.parse(event.data);
      server.isNewer ||= server.page !== '' && server.page !== hello.page;
      Object.assign(server, hello);
    });
  }

  document.addEventListener('visibilitychange', connect);
  connect();
}
