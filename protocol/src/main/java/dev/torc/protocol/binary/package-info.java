/**
 * What all of Torc's binary forms are built from: numbers and strings with checked bounds. Read
 * {@link dev.torc.protocol.binary.ByteWriter} first.
 */
package dev.torc.protocol.binary;
