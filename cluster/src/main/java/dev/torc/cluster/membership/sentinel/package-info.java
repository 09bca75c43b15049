/**
 * Which node the Sentinel protocol names as the master of a name. Each node serves every key, so nodes may disagree
 * without harm, and need no election. Read {@link dev.torc.cluster.membership.sentinel.Masters} first.
 */
package dev.torc.cluster.membership.sentinel;
