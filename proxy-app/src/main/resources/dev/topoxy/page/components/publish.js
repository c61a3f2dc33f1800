import {html, useEffect, useRef, useState} from '../lib/preact.js';
import {postText, remove} from '../lib/api.js';
import {useCaller, useMay} from '../lib/caller.js';
import {Sentence} from './text.js';

const EXAMPLE = 'Topologies:\n   Sub-topology: 0\n    Source: KSTREAM-SOURCE-0000000000 (topics: [orders])\n      --> …';

function withdraw(group, digest) {
  return remove(`${group}/topology?digest=${encodeURIComponent(digest)}`);
}

function PublishDialog({cluster, group, onPublished, onClose}) {
  const dialog = useRef();
  const [name, setName] = useState('');
  const [text, setText] = useState('');
  const [running, setRunning] = useState(true);
  const [{busy, result, withdrawn, error}, setState] = useState({});
  useEffect(() => dialog.current.showModal(), []);

  async function publish(event) {
    event.preventDefault();
    setState({busy: true});
    try {
      const path = group ?? `clusters/${encodeURIComponent(cluster)}/groups/${encodeURIComponent(name.trim())}`;
      const published = await postText(`${path}/topology?running=${running}`, text);
      setState({result: {...published, path}});
      onPublished?.();
      if (published.running && !published.doubtful) {
        dialog.current?.close();
      }
    } catch (failure) {
      setState({error: failure.message});
    }
  }

  async function undo() {
    setState({busy: true, result});
    try {
      setState({withdrawn: await withdraw(result.path, result.digest)});
      onPublished?.();
    } catch (failure) {
      setState({result, error: failure.message});
    }
  }

  return html`
    <dialog class="publish" ref=${dialog} aria-labelledby="publish-title" onClose=${onClose}>
      <form onSubmit=${publish}>
        <h2 id="publish-title">Publish a topology</h2>
        ${group === undefined && html`
          <label>
            <code>application.id</code>${' '}
            <input id="publish-name" required spellcheck="false" value=${name} onInput=${event => setName(event.target.value)} />
          </label>`}
        <label for="publish-text">
          Paste the output of <code>Topology#describe()</code>, or a log that contains it. In a build, use${' '}
          <code>topoxy publish-topology</code>.
        </label>
        <textarea id="publish-text" required spellcheck="false" placeholder=${EXAMPLE} value=${text}
            onInput=${event => setText(event.target.value)} />
        ${error !== undefined && html`<p role="alert"><${Sentence} text=${error} /></p>`}
        ${result !== undefined && html`<p role="status"><b>Stored.</b> <${Sentence} text=${result.text} /></p>`}
        ${withdrawn && html`<p role="status"><b>Withdrawn.</b>${' '}
          ${withdrawn.remains ? 'An earlier publication of the same topology stays.' : 'The history no longer has this topology.'}</p>`}
        <footer>
          <label>
            <input type="checkbox" checked=${running} onChange=${event => setRunning(event.target.checked)} />
            This version is running
          </label>
          ${result !== undefined && html`
            <button class="button withdraw" type="button" disabled=${busy} onClick=${undo}>Withdraw</button>`}
          <button class="button" type="button" onClick=${() => dialog.current.close()}>Close</button>
          <button class="button primary" disabled=${busy}>Publish</button>
        </footer>
      </form>
    </dialog>`;
}

/**
 * Opens a dialog in which people paste the description of an application. Without a login, it is offered even if
 * publishing is off, because the proxy's error then names the setting.
 *
 * @param group path of the group in the API. Without it, the dialog asks for an application of the `cluster`.
 */
export function PublishButton({cluster, group, application, onPublished}) {
  const [open, setOpen] = useState(false);
  const caller = useCaller();
  const may = useMay('publish', application ?? '');
  const offered = may || caller?.login === 'none' || (group === undefined && caller?.publish.length > 0);
  return offered && html`
    <button class="button" type="button" onClick=${() => setOpen(true)}>Publish a topology</button>
    ${open && html`<${PublishDialog} cluster=${cluster} group=${group} onPublished=${onPublished}
        onClose=${() => setOpen(false)} />`}`;
}

function WithdrawDialog({group, version, onWithdrawn, onClose}) {
  const dialog = useRef();
  const [{busy, error}, setState] = useState({});
  useEffect(() => dialog.current.showModal(), []);

  async function confirm(event) {
    event.preventDefault();
    setState({busy: true});
    try {
      await withdraw(group, version.digest);
      dialog.current?.close();
      onWithdrawn();
    } catch (failure) {
      setState({error: failure.message});
    }
  }

  return html`
    <dialog class="publish" ref=${dialog} aria-labelledby="withdraw-title" onClose=${onClose}>
      <form onSubmit=${confirm}>
        <h2 id="withdraw-title">
          Withdraw ${version.number === undefined ? 'this topology' : 'the topology of version ' + version.number}?
        </h2>
        <p>Withdraw a topology that was published by mistake. Topoxy removes its last publication for good, and no longer
          counts it as a deployment. The topics that Topoxy has seen running stay.</p>
        ${error !== undefined && html`<p role="alert"><${Sentence} text=${error} /></p>`}
        <footer>
          <button class="button" type="button" onClick=${() => dialog.current.close()}>Cancel</button>
          <button class="button primary" disabled=${busy}>Withdraw</button>
        </footer>
      </form>
    </dialog>`;
}

/** Withdraws a published version of the history, after asking. The question keeps its version while the history changes. */
export function WithdrawButton({group, application, version, onWithdrawn}) {
  const [asked, setAsked] = useState();
  const caller = useCaller();
  const may = useMay('publish', application) || caller?.login === 'none';
  return html`
    ${may && version?.origin === 'published' && html`
      <button class="button withdraw" type="button" onClick=${() => setAsked(version)}>Withdraw the selected topology</button>`}
    ${asked !== undefined && html`<${WithdrawDialog} group=${group} version=${asked} onWithdrawn=${onWithdrawn}
        onClose=${() => setAsked(undefined)} />`}`;
}
