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
  const status = Object.assign(document.createElement('span'), { className: 'copy-status', role: 'status' });
  button.before(status);
  button.hidden = false;
  button.addEventListener('blur', () => status.replaceChildren());
  button.addEventListener('click', async () => {
    const copied = await navigator.clipboard.writeText(document.getElementById(button.dataset.copy).textContent).then(() => true, () => false);
    if (copied) status.textContent = document.body.dataset.copied;
  });
}

// Text copied from a PDF file or a word processor has page and line breaks that the server rejects as control characters.
const OTHER_BREAKS = /[\v\f\x85\u2028\u2029]/g;
for (const field of document.querySelectorAll('textarea')) {
  field.addEventListener('input', () => {
    const text = field.value.replace(OTHER_BREAKS, '\n');
    if (text === field.value) return;
    const caret = field.selectionEnd;
    field.value = text;
    field.setSelectionRange(caret, caret);
  });
}

// Reports an oversized text or file at its field, so that the form is not lost. Without this script, the server rejects it.
for (const field of document.querySelectorAll('[data-max-bytes]')) {
  const validate = () => {
    const bytes = new Blob(field.files ?? [field.value]).size;
    field.setCustomValidity(bytes > Number(field.dataset.maxBytes) ? field.dataset.tooLong : '');
  };
  field.addEventListener('input', validate);
  validate();
}

// Shows a picker's matches as the user types. Without this script, each of the picker's buttons reloads the form.
for (const picker of document.querySelectorAll('[data-picker]')) {
  const input = picker.querySelector('input[type=text]');
  const matches = picker.nextElementSibling;
  const chips = () => [...picker.querySelectorAll('.chip')];
  let timer = 0;
  let latest = 0;

  const search = async () => {
    const current = ++latest;
    const { picker: kind, application = '' } = picker.dataset;
    const response = await fetch(`/picker?${new URLSearchParams({ kind, application, search: input.value })}`).catch(() => null);
    const html = response?.ok && !response.redirected ? await response.text() : '';
    if (current === latest) matches.replaceChildren(...new DOMParser().parseFromString(html, 'text/html').querySelectorAll('li'));
  };

  const close = () => {
    clearTimeout(timer);
    latest += 1;
    matches.replaceChildren();
    input.focus();
  };

  const select = (match) => {
    const { value } = match.dataset;
    for (const chip of chips()) if (!('multiple' in picker.dataset) || chip.dataset.value === value) chip.remove();
    const chip = picker.querySelector('template').content.firstElementChild.cloneNode(true);
    chip.dataset.value = value;
    for (const label of chip.querySelectorAll('bdi')) label.textContent = match.querySelector('bdi').textContent;
    input.parentElement.before(chip);
    input.value = '';
  };

  input.addEventListener('input', () => {
    clearTimeout(timer);
    timer = setTimeout(search, PAUSE);
  });

  picker.parentElement.addEventListener('click', (event) => {
    const button = event.target.closest('button');
    if (!button) return;
    event.preventDefault();
    if (button === input.nextElementSibling) return void search();
    if (matches.contains(button)) select(button);
    else button.closest('.chip').remove();
    picker.querySelector('input[type=hidden]').value = chips().map((chip) => chip.dataset.value).join('\n');
    close();
  });

  picker.parentElement.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') close();
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const stops = [input, ...matches.querySelectorAll('button')];
    if (stops.length === 1) search();
    stops[stops.indexOf(document.activeElement) + step]?.focus();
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
