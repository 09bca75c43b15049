/**
 * Coverage-guided fuzzing of the parsers that read what clients and peers send. {@link dev.torc.compat.fuzz.FuzzTarget}
 * names them, each with its laws and its seeds. {@code compat-tests/fuzz} runs Jazzer on one of them, and
 * {@code FindingsTest} replays what it has found.
 */
package dev.torc.compat.fuzz;
