// What all parts of the console share: requests, elements and numbers.
// Text enters the page only as text nodes and attributes. So a key or a value never becomes markup.

const REQUEST_MILLIS = 15_000;

export const byId = id => document.getElementById(id);

/** Returns the JSON of a route. If the node refuses, the error has its text and its status. */
export async function ask(route, timeoutMillis = REQUEST_MILLIS) {
  // The address of the page may contain a password, which fetch refuses.
  const url = new URL(`console/${route}`, location.origin + location.pathname);
  const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMillis), headers: { 'x-requested-with': 'fetch' } });
  if (!response.ok) {
    throw Object.assign(new Error((await response.text()).trim()), { status: response.status });
  }
  return response.json();
}

/** Runs the task now, and again after each pause. A tab in the background puts no load on the cluster. */
export async function repeat(pauseMillis, task) {
  try {
    if (!document.hidden) {
      await task();
    }
  } finally {
    setTimeout(() => repeat(pauseMillis, task), pauseMillis);
  }
}

function fill(element, attributes, children) {
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.append(...children);
  return element;
}

export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

export const svg = (tag, attributes = {}, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/**
 * Gives the parent these children, and changes only what differs. So the focus and a selected text stay, and a screen
 * reader announces only news.
 */
export function update(parent, children) {
  const present = [...parent.childNodes];
  children.forEach((child, i) => {
    const old = present[i];
    if (!old) {
      parent.append(child);
    } else if (child.nodeType === Node.TEXT_NODE || old.nodeName !== child.nodeName) {
      old.isEqualNode(child) || old.replaceWith(child);
    } else if (!old.isEqualNode(child)) {
      old.getAttributeNames().filter(name => !child.hasAttribute(name)).forEach(name => old.removeAttribute(name));
      child.getAttributeNames().forEach(name => old.setAttribute(name, child.getAttribute(name)));
      update(old, [...child.childNodes]);
    }
  });
  present.slice(children.length).forEach(old => old.remove());
}

const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const DIGITS = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const known = format => value => value == null ? '–' : format(value);

function scaled(value, units) {
  const step = Math.max(0, Math.min(units.length - 1, Math.floor(Math.log10(value) / 3)));
  return `${DIGITS.format(value / 1000 ** step)} ${units[step]}`;
}

export const count = known(value => value.toLocaleString('en'));
export const compact = known(value => COMPACT.format(Math.round(value * 100) / 100));
export const bytes = known(value => scaled(value, ['B', 'kB', 'MB', 'GB', 'TB', 'PB']));
export const micros = known(value => scaled(value, ['µs', 'ms', 's']));
export const clock = millis => new Date(millis).toLocaleTimeString('en-GB');
export const plural = (number, word) => `${count(number)} ${word}${number === 1 ? '' : 's'}`;
