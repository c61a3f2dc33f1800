import {html, useEffect, useRef, useState} from '../lib/preact.js';
import {listing} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {encode, readable} from '../lib/names.js';
import {navigate} from '../lib/router.js';
import {useShortcut} from '../lib/shortcuts.js';
import {Icon} from './icons.js';
import {Name, Sentence} from './text.js';

const PAUSE_MS = 120;
const MAX_PER_KIND = 10;

function explanation({kind, applications, missing}) {
  const users = listing(applications.map(name => readable(name, 40)), 2);
  const topic = missing ? 'Missing topic of ' : 'Topic of ';
  return kind === 'application' ? 'Application' : kind === 'topic' ? topic + users : 'Store of ' + users;
}

/** Stores with the same name in different applications have nothing in common, so each is a result of its own. */
function separateStores(results) {
  return results.flatMap(result => result.kind === 'store'
    ? result.applications.map(application => ({...result, applications: [application]}))
    : [result]);
}

/** A store's name is also part of the name of its changelog, but who types it exactly means the store. */
function exactFirst(results, query) {
  const isExact = ({name}) => name.toLowerCase() === query.toLowerCase();
  return results.toSorted((one, other) => isExact(other) - isExact(one));
}

function mayHaveMore(results) {
  return ['application', 'topic', 'store'].some(kind =>
    new Set(results.filter(result => result.kind === kind).map(({name}) => name)).size >= MAX_PER_KIND);
}

/** The lineage shows changelogs, and topics that connect applications. Everything else is shown in its application. */
function target(cluster, {kind, name, applications}) {
  if (kind === 'application') {
    return {cluster, application: name};
  }
  const node = (kind === 'topic' ? 't:' : 's:') + name;
  return kind === 'topic' && (applications.length > 1 || name.endsWith('-changelog'))
    ? {cluster, view: 'lineage', params: {node}}
    : {cluster, application: applications[0], params: {node}};
}

/** Returns the source of the results for a query. It is only requested after a pause in typing. */
function useResults(cluster, query) {
  const [settled, setSettled] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSettled(query), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [query]);
  const isAsked = query !== '' && query === settled && cluster !== undefined;
  return useJson(isAsked ? `clusters/${encode(cluster)}/search?query=${encode(query)}` : undefined);
}

/** Finds applications, topics and stores, by mouse or with the keyboard. */
export function Search({cluster, open, onOpen}) {
  const input = useRef();
  const focusedBefore = useRef();
  const [text, setText] = useState('');
  // Arrow keys and Enter may come before the results do.
  const [moves, setMoves] = useState(0);
  const [entered, setEntered] = useState(false);
  const [focused, setFocused] = useState(false);
  const query = focused ? text.trim() : '';
  const source = useResults(cluster, query);
  const results = source.data && exactFirst(separateStores(source.data.results), query);
  const count = results?.length ?? 0;
  const selected = count === 0 ? 0 : (moves % count + count) % count;

  useShortcut('/', event => {
    event.preventDefault();
    onOpen(true);
    input.current.focus();
  });
  useEffect(() => open && input.current.focus(), [open]);
  // Once the page has said that the search fails, nobody expects it to open a result.
  useEffect(() => {
    if (entered && (results !== undefined || source.overdue)) {
      setEntered(false);
      if (count > 0) {
        choose(results[selected]);
      }
    }
  });
  useEffect(() => {
    document.getElementById('search-result-' + selected)?.scrollIntoView({block: 'nearest'});
  }, [selected]);

  function type(typed) {
    setText(typed);
    setMoves(0);
    setEntered(false);
  }

  function close() {
    type('');
    onOpen(false);
    input.current.blur();
  }

  function choose(result) {
    navigate(target(cluster, result));
    close();
    document.getElementById('main').focus({preventScroll: true});
  }

  function keyDown(event) {
    if (event.key === 'Escape') {
      event.stopPropagation();
      close();
      // After a click into the field, no element had the focus.
      (focusedBefore.current?.isConnected ? focusedBefore.current : document.getElementById('main')).focus({preventScroll: true});
    } else if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      event.preventDefault();
      setMoves(before => before + (event.key === 'ArrowDown' ? 1 : -1));
    } else if (event.key === 'Enter') {
      setEntered(true);
    }
  }

  const listed = count > 0;
  return html`
    <div class=${open ? 'search open' : 'search'}>
      <label class="search-field">
        <${Icon} name="search" />
        <input ref=${input} type="search" role="combobox" placeholder="Application, topic or store" autocomplete="off"
            aria-label="Search applications, topics and stores" aria-expanded=${String(listed)}
            aria-controls=${listed ? 'search-results' : undefined}
            aria-activedescendant=${listed ? 'search-result-' + selected : undefined} value=${text}
            onInput=${event => type(event.target.value)} onKeyDown=${keyDown}
            onFocus=${event => {
              focusedBefore.current = event.relatedTarget;
              setFocused(true);
            }}
            onBlur=${() => {
              setFocused(false);
              setEntered(false);
              setTimeout(() => input.current !== document.activeElement && onOpen(false), 200);
            }} />
        <kbd>/</kbd>
      </label>
      ${query !== '' && html`
        <div class="search-results">
          ${!listed && html`
            <p role="status"><${Sentence} text=${results === undefined ? source.reason ?? 'Searching…' : 'No matches.'} /></p>`}
          ${listed && html`
            <ul id="search-results" role="listbox" aria-label="Results">
              ${results.map((result, i) => html`
                <li key=${JSON.stringify(result)} id=${'search-result-' + i} role="option"
                    aria-selected=${String(i === selected)}
                    onMouseDown=${event => event.preventDefault()} onClick=${() => choose(result)}>
                  <${Icon} name=${result.kind} /><${Name} of=${result.name} /><small>${explanation(result)}</small>
                </li>`)}
            </ul>`}
          ${listed && mayHaveMore(results) && html`
            <p class="more">Only the first ${MAX_PER_KIND} of each kind are shown. Type more of the name.</p>`}
        </div>`}
    </div>`;
}
