/**
 * Code that breaks each rule of the architecture once, so that a test shows that each rule can fail. It is never run.
 */
package dev.torc.losing;
