/**
 * The commands that name no key: those about the connection, users, policies, messages and the cluster. The events of
 * keys reach their clients from here.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.command.ConnectionCommands},
 * {@link dev.torc.verticles.client.command.Notifications}.
 */
package dev.torc.verticles.client.command;
