/**
 * What an administrator does with real nodes: install, configure, secure, grow and back up a cluster, as the
 * documentation describes it.
 */
package dev.torc.compat.admin;
