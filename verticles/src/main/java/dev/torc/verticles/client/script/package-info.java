/**
 * Scripts and transactions: how the client's node makes programs of them, and what an executor needs to run programs.
 * The nodes also keep the texts of scripts and libraries here.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.script.ScriptCommands},
 * {@link dev.torc.verticles.client.script.NodeInterpreter}.
 */
package dev.torc.verticles.client.script;
