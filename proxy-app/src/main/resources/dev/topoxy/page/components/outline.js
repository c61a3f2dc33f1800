import {html} from '../lib/preact.js';
import {listing} from '../lib/format.js';
import {find} from '../lib/graph.js';
import {readable} from '../lib/names.js';
import {setParams} from '../lib/router.js';
import {stepIcon} from './drawing/step-icons.js';
import {Name} from './text.js';

const STORE_ICON = 'M2 3.2a4 1.6 0 0 0 8 0 4 1.6 0 0 0-8 0v5.6a4 1.6 0 0 0 8 0V3.2';

/** The ends of a subtopology. `here`, `there` and `step` are the fields of an edge with its block, topic and step. */
const INPUTS = {here: 'to', there: 'from', step: 'toStep', verb: 'read', icon: 'source'};
const OUTPUTS = {here: 'from', there: 'to', step: 'fromStep', verb: 'written', icon: 'sink'};

function Tasks({tasks}) {
  return tasks.length > 0 && html`
    <span class="cells">
      ${tasks.map(({task, partition, tone, text}) => html`
        <button key=${task} type="button" class=${tone} title="Task ${task}, ${text}" aria-label="Task ${task}, ${text}"
            onClick=${() => setParams({node: 'task:' + task})}>${partition}</button>`)}
    </span>`;
}

/** Sorts frames or shapes as the drawing does, where records flow from the top down. */
function inFlowOrder(parts) {
  return parts.toSorted((one, other) => one.y - other.y || one.x - other.x);
}

function Item({shape, icon, use, note, rate, inferred}) {
  return html`
    <li>
      <button type="button" onClick=${() => setParams({node: shape.id})}>
        <svg class="step-icon" viewBox="0 0 12 12" aria-hidden="true"><path d=${icon} /></svg>
        <span>
          <b><${Name} of=${shape.label} />${shape.role === 'internal' && ' (repartition)'}${inferred && ' (inferred)'}</b>
          ${use && html`<small>${use}</small>`}
          ${note.note && html`<small
              class=${note.tone ? 'text-' + note.tone : ''}>${note.note}${note.growing && ' and growing'}</small>`}
        </span>
        <span class="number">${rate?.note}</span>
      </button>
    </li>`;
}

function Step({step}) {
  return html`<button class="link" type="button" onClick=${() => setParams({node: step.id})}><${Name} of=${step.label} /></button>`;
}

function Steps({blocks, edges}) {
  const successors = block => edges.filter(({from}) => from === block.id).flatMap(({to, toStep}) => {
    const steps = blocks.find(({id}) => id === to)?.steps ?? [];
    return steps.find(({id}) => id === toStep) ?? steps.slice(0, 1);
  });
  const count = blocks.reduce((sum, block) => sum + block.steps.length, 0);
  return count > 0 && html`
    <details class="steps-list">
      <summary>${count} ${count === 1 ? 'step' : 'steps'}</summary>
      <ol>${blocks.map(block => html`
        <li key=${block.id}>
          ${block.steps.map((step, i) => html`${i > 0 && ' → '}<${Step} step=${step} />`)}
          ${successors(block).map((step, i) => html`${i > 0 ? ' and ' : ', then on to '}<${Step} step=${step} />`)}
        </li>`)}</ol>
    </details>`;
}

/** The topics at one end of a subtopology, each with the steps that read or write it. */
function Topics({end: {here, there, step, verb, icon}, blocks, drawing, notes}) {
  const edges = blocks.flatMap(block => drawing.edges.filter(edge => edge[here] === block.id && edge.topic !== undefined));
  return [...new Set(edges.map(edge => edge[there]))].map(id => {
    const {shape} = find(drawing, id);
    const own = edges.filter(edge => edge[there] === id);
    const steps = own.flatMap(edge => find(drawing, edge[step] ?? '')?.step?.label ?? []);
    return html`
      <${Item} key=${id} shape=${shape} icon=${stepIcon(icon)} note=${notes.shape(shape)} rate=${notes.flow(own, drawing)}
          use=${steps.length > 0 && `${verb} by ${listing(steps.map(label => readable(label, 40)))}`} inferred=${own[0].inferred} />`;
  });
}

/** The same topology as lists, for small screens and screen readers. */
export function Outline({drawing, notes}) {
  return html`
    <div class="outline">
      ${inFlowOrder(drawing.frames).map(frame => {
        const inside = inFlowOrder(drawing.shapes.filter(each => each.frame === frame.id));
        const blocks = inside.filter(each => each.steps !== undefined);
        return html`
          <section key=${frame.id} class="card subtopology">
            <h2><${Name} of=${frame.label} /><${Tasks} tasks=${notes.tasks(frame)} /></h2>
            <ul>
              <${Topics} end=${INPUTS} blocks=${blocks} drawing=${drawing} notes=${notes} />
              ${inside.filter(({kind}) => kind === 'store').map(store => html`
                <${Item} key=${store.id} shape=${store} icon=${STORE_ICON} note=${notes.shape(store)}
                    inferred=${drawing.edges.some(edge => edge.to === store.id && edge.inferred)} />`)}
              <${Topics} end=${OUTPUTS} blocks=${blocks} drawing=${drawing} notes=${notes} />
            </ul>
            <${Steps} blocks=${blocks} edges=${drawing.edges} />
          </section>`;
      })}
    </div>`;
}
