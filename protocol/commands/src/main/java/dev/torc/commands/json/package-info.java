/**
 * The commands on JSON documents. A document is one value, in its canonical text. A path finds ranges of that text, and
 * a change copies the text with other bytes in these ranges.
 *
 * <p>
 * Read first: {@link dev.torc.commands.json.Documents}, {@link dev.torc.commands.json.Navigator}.
 */
package dev.torc.commands.json;
