/**
 * How a node comes to its {@link dev.torc.cluster.network.message.Fitness}, and which nodes can stop without harm. Read
 * {@link dev.torc.cluster.membership.fitness.FitnessJudge} first.
 */
package dev.torc.cluster.membership.fitness;
