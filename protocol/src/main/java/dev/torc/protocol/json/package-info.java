/**
 * JSON as Redis parses and prints it. A document is always held in its canonical text: compact, with one spelling for
 * each string and number, and each name once in its object. Commands navigate in that text, and build no tree.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.json.JsonText}, {@link dev.torc.protocol.json.JsonValue}.
 */
package dev.torc.protocol.json;
