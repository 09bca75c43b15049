/**
 * What each family of commands does: it makes requests for the coordinator of the event loop, and replies of their
 * outcomes.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.command.KeyCommands},
 * {@link dev.torc.verticles.client.request.KeyRequests}.
 */
package dev.torc.verticles.client.command;
