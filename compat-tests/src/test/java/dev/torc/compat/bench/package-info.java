/**
 * The application of {@code deploy/bench/run steady}. {@link dev.torc.compat.bench.SteadyChecksTest} shows on Redis
 * that its checks can fail. {@link dev.torc.compat.bench.SteadyTest} runs it on real nodes.
 */
package dev.torc.compat.bench;
