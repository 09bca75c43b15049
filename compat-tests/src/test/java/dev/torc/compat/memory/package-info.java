/**
 * No request and no background work ends a node, however large the data that it touches. The nodes are real processes
 * with less heap than data, and a real Redis gives the expected replies and effects. Read {@code LargeDataTest} first,
 * then {@code Form} and {@code Trial}.
 */
package dev.torc.compat.memory;
