import {html, useMemo} from '../lib/preact.js';
import {amount, duration, rate, tilde} from '../lib/format.js';
import {find, neighbors} from '../lib/graph.js';
import {useJson} from '../lib/live.js';
import {encode} from '../lib/names.js';
import {LineageNotes, topicUsers} from '../lib/numbers.js';
import {href, setParams} from '../lib/router.js';
import {useShortcut} from '../lib/shortcuts.js';
import {Drawing} from '../components/drawing/drawing.js';
import {Icon, Mark} from '../components/icons.js';
import {Main} from '../components/main.js';
import {NotLoaded} from '../components/messages.js';
import {Stage} from '../components/stage.js';
import {Name, Sentence} from '../components/text.js';
import {TopicUsers} from '../components/topic-users.js';

function Links({nodes}) {
  return nodes.map(node => html`
    <div key=${node.id}><button class="link" type="button" onClick=${() => setParams({node: node.id})}>
      <${Name} of=${node.label} length=${60} /></button></div>`);
}

function Panel({name, kind, children}) {
  return html`
    <aside class="details" aria-label="Details">
      <header aria-live="polite">
        <h2><${Name} of=${name} length=${300} /></h2>
        <button class="icon-button" type="button" aria-label="Close details"
            onClick=${() => setParams({node: undefined})}><${Icon} name="close" /></button>
      </header>
      <p class="kind">${kind}</p>
      ${children}
    </aside>`;
}

function ApplicationDetails({shape, drawing, app, cluster}) {
  const {from, to} = neighbors(drawing, shape.id);
  return html`
    <${Panel} name=${shape.name} kind="Application">
      ${app?.problems.map(problem => html`
        <p class="reason ${problem.severity}"><b>
          <${Sentence} text=${problem.title} />.</b> <${Sentence} text=${problem.text} /></p>`)}
      <h3>Details</h3>
      <dl class="facts">
        ${app?.lag !== undefined && html`<dt>Behind</dt><dd>${tilde(app, 'lag')}${amount(app.lag)}</dd>`}
        ${app?.recordsInPerSecond !== undefined && html`<dt>In</dt>
          <dd>${tilde(app, 'recordsInPerSecond')}${rate(app.recordsInPerSecond)}</dd>`}
        ${app?.recordsOutPerSecond !== undefined && html`<dt>Out</dt>
          <dd>${tilde(app, 'recordsOutPerSecond')}${rate(app.recordsOutPerSecond)}</dd>`}
        ${app?.oldestRecordMs !== undefined && html`<dt>Oldest record</dt><dd>${duration(app.oldestRecordMs)}</dd>`}
        <dt>Reads</dt><dd>${from.length === 0 ? 'none known' : html`<${Links} nodes=${from} />`}</dd>
        <dt>Writes</dt><dd>${to.length === 0 ? 'none known' : html`<${Links} nodes=${to} />`}</dd>
      </dl>
      <div class="actions"><a class="button" href=${href({cluster, application: shape.name})}>Open the application</a></div>
    </${Panel}>`;
}

/** All applications of a cluster, connected by the topics that they write and read. */
export function Lineage({cluster, route, live}) {
  const base = `clusters/${encode(cluster)}/lineage`;
  const source = useJson(base + '/drawing');
  const users = useJson(base);
  const notes = useMemo(() => new LineageNotes(live.data, topicUsers(users.data)), [live.data, users.data]);
  const selected = route.params.node;
  const drawing = source.data;
  useShortcut('Escape', () => setParams({node: undefined}));
  const content = useMemo(() => drawing && html`<${Drawing} drawing=${drawing} notes=${notes} selected=${selected} />`,
    [drawing, notes, selected]);
  if (drawing === undefined) {
    return html`<${Main} class="page"><h1 class="visually-hidden">Lineage</h1>
      <${NotLoaded} what="lineage" source=${source} /></${Main}>`;
  }
  if (drawing.shapes.length === 0) {
    return html`
      <${Main} class="page">
        <h1 class="visually-hidden">Lineage</h1>
        <div class="card message">
          <${Mark} state="unknown" decorative />
          <h2>No lineage yet</h2>
          <p>The lineage shows which applications write and read which topics. It appears when the first topology is
            known.</p>
        </div>
      </${Main}>`;
  }
  // Any topic can be selected, also one that is not drawn, such as a changelog.
  const topic = selected?.startsWith('t:') ? selected.slice(2) : undefined;
  const found = selected === undefined || topic !== undefined ? undefined : find(drawing, selected);
  return html`
    <${Main} class="topology">
      <h1 class="visually-hidden">Lineage</h1>
      <${Stage} drawing=${drawing} notes=${notes} name="lineage" label="Lineage of all applications"
          selected=${selected}
          onSelect=${node => setParams({node})}>${content}</${Stage}>
      ${topic !== undefined && html`
        <${Panel} name=${topic} kind="Topic">
          <${TopicUsers} key=${topic} cluster=${cluster} topic=${topic} now=${live.data?.time ?? Date.now()} />
        </${Panel}>`}
      ${found !== undefined && html`
        <${ApplicationDetails} shape=${found.shape} drawing=${drawing} cluster=${cluster}
            app=${notes.applications.get(found.shape.name)} />`}
    </${Main}>`;
}
