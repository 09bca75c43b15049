/**
 * How a node comes to its {@link dev.torc.cluster.message.Fitness}, and which nodes can stop without harm. Read
 * {@link dev.torc.cluster.fitness.FitnessJudge} first.
 */
package dev.torc.cluster.fitness;
