// Updates a list as the user types in its search field. Without this script, the form's button submits the search.
'use strict';

const PAUSE = 250;

for (const form of document.querySelectorAll('form[data-live]')) {
  let waits = 0;
  let asked = '';

  const look = async () => {
    const address = new URL(form.action);
    for (const [name, value] of new FormData(form)) if (value) address.searchParams.set(name, value);
    if (address.href === asked) return;
    asked = address.href;
    const answer = await fetch(address, { headers: { accept: 'text/html' } }).catch(() => null);
    // Discard this response if the user has typed more in the meantime.
    if (!answer || !answer.ok || answer.redirected || asked !== address.href) return;
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const [now, next] = [document, page].map((from) => from.getElementById(form.dataset.live));
    if (asked !== address.href || !now || !next) return;
    now.replaceChildren(...next.childNodes);
    // Keep this element and replace its text; otherwise screen readers do not announce it.
    const [said, says] = [document, page].map((from) => from.getElementById(`${form.dataset.live}-status`));
    if (said && says) said.textContent = says.textContent;
    history.replaceState(null, '', address);
  };

  form.addEventListener('input', () => {
    clearTimeout(waits);
    waits = setTimeout(look, PAUSE);
  });
}

// Copies an element's text. Without this script, the buttons are hidden and one click selects the whole text.
for (const button of navigator.clipboard ? document.querySelectorAll('button[data-copy]') : []) {
  button.hidden = false;
  button.addEventListener('click', async () => {
    const copied = await navigator.clipboard.writeText(document.getElementById(button.dataset.copy).textContent).then(() => true, () => false);
    const said = document.getElementById('copied');
    if (copied && said) said.textContent = said.dataset.said;
  });
}

// INDIGO IAM's dashboard identified its pages by the URL fragment, which the server never sees.
const before = [
  [/^#!\/user\/([\w-]+)$/, '/people/$1'],
  [/^#!\/users$/, '/people'],
  [/^#!\/group\/([\w-]+)$/, '/groups/$1'],
  [/^#!\/groups$/, '/groups'],
  [/^#!\/requests$/, '/requests'],
  [/^#!\/clients\/([\w-]+)$/, '/applications/$1'],
  [/^#!\/clients$/, '/applications'],
  [/^#!\/home\/clients.*$/, '/account/applications'],
  [/^#!\/scopes$/, '/access/scopes'],
  [/^#!\/aup$/, '/settings'],
];
const was = before.find(([pattern]) => location.pathname === '/home' && pattern.test(location.hash));
if (was) location.replace(location.hash.replace(...was));
