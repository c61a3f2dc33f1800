import {html, useEffect, useLayoutEffect, useRef, useState} from '../lib/preact.js';
import {getJson} from '../lib/api.js';
import {listing} from '../lib/format.js';
import {encode, readable} from '../lib/names.js';
import {navigate} from '../lib/router.js';
import {useShortcut} from '../lib/shortcuts.js';
import {Icon} from './icons.js';
import {Name} from './text.js';

const PAUSE_MS = 120;

function explanation({kind, applications}) {
  const users = listing(applications.map(name => readable(name, 40)), 2);
  return kind === 'application' ? 'Application' : kind === 'topic' ? 'Topic of ' + users : 'Store of ' + users;
}

/** A topic that connects applications is shown in the lineage, everything else in its first application. */
function target(cluster, {kind, name, applications}) {
  if (kind === 'application') {
    return {cluster, application: name};
  }
  const node = (kind === 'topic' ? 't:' : 's:') + name;
  return kind === 'topic' && applications.length > 1
    ? {cluster, view: 'lineage', params: {node}}
    : {cluster, application: applications[0], params: {node}};
}

/** Finds applications, topics and stores, by mouse or with the keyboard. */
export function Search({cluster, open, onOpen}) {
  const input = useRef();
  const [text, setText] = useState('');
  const [results, setResults] = useState();
  const [selected, setSelected] = useState(0);
  const [focused, setFocused] = useState(false);

  useShortcut('/', event => {
    event.preventDefault();
    onOpen(true);
    input.current.focus();
  });
  useEffect(() => open && input.current.focus(), [open]);
  useLayoutEffect(() => {
    // Enter must not open a result for the previous text.
    setResults(undefined);
    if (text.trim() === '' || cluster === undefined) {
      return undefined;
    }
    const controller = new AbortController();
    const timer = setTimeout(async () => {
      try {
        const found = await getJson(`clusters/${encode(cluster)}/search?query=${encode(text.trim())}`, controller.signal);
        setResults(found.results);
        setSelected(0);
      } catch {
        // A newer search has started, or the top bar already shows that the proxy does not respond.
      }
    }, PAUSE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [text, cluster]);

  function close() {
    setText('');
    onOpen(false);
    input.current.blur();
  }

  function choose(result) {
    navigate(target(cluster, result));
    close();
  }

  function keyDown(event) {
    const count = results?.length ?? 0;
    if (event.key === 'Escape') {
      event.stopPropagation();
      close();
    } else if (count > 0 && (event.key === 'ArrowDown' || event.key === 'ArrowUp')) {
      event.preventDefault();
      setSelected((selected + (event.key === 'ArrowDown' ? 1 : count - 1)) % count);
    } else if (count > 0 && event.key === 'Enter') {
      choose(results[selected]);
    }
  }

  const shown = focused && results !== undefined;
  const listed = shown && results.length > 0;
  return html`
    <div class=${open ? 'search open' : 'search'}>
      <label class="search-field">
        <${Icon} name="search" />
        <input ref=${input} type="search" role="combobox" placeholder="Application, topic or store" autocomplete="off"
            aria-label="Search applications, topics and stores" aria-expanded=${String(listed)}
            aria-controls=${listed ? 'search-results' : undefined}
            aria-activedescendant=${listed ? 'search-result-' + selected : undefined} value=${text}
            onInput=${event => setText(event.target.value)} onKeyDown=${keyDown} onFocus=${() => setFocused(true)}
            onBlur=${() => {
              setFocused(false);
              setTimeout(() => input.current !== document.activeElement && onOpen(false), 200);
            }} />
        <kbd>/</kbd>
      </label>
      ${shown && html`
        <div class="search-results">
          ${results.length === 0 && html`<p role="status">No matches.</p>`}
          ${listed && html`
            <ul id="search-results" role="listbox" aria-label="Results">
              ${results.map((result, i) => html`
                <li key=${result.kind + result.name} id=${'search-result-' + i} role="option"
                    aria-selected=${String(i === selected)}
                    onMouseDown=${event => event.preventDefault()} onClick=${() => choose(result)}>
                  <${Icon} name=${result.kind} /><${Name} of=${result.name} /><small>${explanation(result)}</small>
                </li>`)}
            </ul>`}
        </div>`}
    </div>`;
}
