package dev.torc.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Numbers as bytes, the highest byte first. So the bytes sort as the unsigned numbers do. */
public final class BigEndian {
  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private BigEndian() {}

  public static Bytes of(int number) {
    var bytes = new byte[Integer.BYTES];
    put(number, bytes, 0);
    return Bytes.of(bytes);
  }

  public static Bytes of(long number) {
    var bytes = new byte[Long.BYTES];
    put(number, bytes, 0);
    return Bytes.of(bytes);
  }

  public static void put(int number, byte[] into, int at) {
    INT.set(into, at, number);
  }

  public static void put(long number, byte[] into, int at) {
    LONG.set(into, at, number);
  }

  public static long read(Bytes from) {
    return read(from, 0);
  }

  public static long read(Bytes from, int at) {
    return (long) LONG.get(from.array(), at);
  }

  public static int readInt(Bytes from, int at) {
    return (int) INT.get(from.array(), at);
  }
}
