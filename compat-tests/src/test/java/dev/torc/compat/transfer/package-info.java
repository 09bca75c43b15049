/** Data moves from real Redis servers into a cluster, and back. Redis's own digest says whether it is the same. */
package dev.torc.compat.transfer;
