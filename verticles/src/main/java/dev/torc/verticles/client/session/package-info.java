/**
 * The state under which a client runs a command: its user, its levels and its database. The log of what was refused to
 * users is here, too.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.client.session.ConnectionTerms},
 * {@link dev.torc.verticles.client.session.Identity}.
 */
package dev.torc.verticles.client.session;
