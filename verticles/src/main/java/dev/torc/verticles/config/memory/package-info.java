/**
 * How a node divides its memory. All sizes follow from one figure: the setting {@code memory}, or the memory of the
 * machine or container. Read {@link dev.torc.verticles.config.memory.MemoryPlan} for the parts of the process, then
 * {@link dev.torc.verticles.config.memory.HeapPlan} for the parts of the Java heap.
 */
package dev.torc.verticles.config.memory;
