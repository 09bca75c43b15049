/**
 * Real nodes of Torc inside the JVM of a test, as an extension of JUnit 5 or 6. A test can stop them, restart them and
 * cut them off, without root.
 *
 * <p>
 * Read first: {@link dev.torc.junit.TorcCluster}.
 */
package dev.torc.junit;
