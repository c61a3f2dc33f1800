// The script of problems.html and risks.html. It shows a section of the manual, which the proxy serves itself.

import {html, render} from '../lib/preact.js';
import {Sentence} from '../components/text.js';

/** Returns the introduction and the entries of the section. Links become text, because the other pages are not served. */
function parse(markdown, heading) {
  const section = markdown.split(/^## /m).find(each => each.startsWith(heading));
  const [introduction, ...entries] = section.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split(/^### /m).map(part => {
    const [title, ...lines] = part.trim().split(/\s*\n\s*/);
    return {title, text: lines.join(' ')};
  });
  return {introduction, entries};
}

function Manual({introduction, entries}) {
  return html`
    <main class="page manual">
      <h1>${introduction.title}</h1>
      <p><${Sentence} text=${introduction.text} /></p>
      ${entries.map(({title, text}) => html`
        <section key=${title} id=${title} class="card ${location.hash === '#' + title ? 'selected' : ''}">
          <h2>${title}</h2>
          <p><${Sentence} text=${text} /></p>
        </section>`)}
    </main>`;
}

const {source, section: heading} = document.body.dataset;
const response = await fetch(source).catch(() => undefined);
render(response?.ok ? html`<${Manual} ...${parse(await response.text(), heading)} />`
  : html`<main class="page manual"><h1>The manual did not load</h1><p>Reload the page.</p></main>`, document.body);
document.querySelector('.selected')?.scrollIntoView({block: 'center'});
