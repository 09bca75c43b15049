package dev.torc.engine.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** What a disk does to a file. */
enum Harm {
  FLIPPED_BYTE,
  /** Up to a page. */
  ZEROS,
  ZEROS_TO_THE_END,
  /** Up to a page. */
  GARBAGE,
  CUT,
  MISSING,
  READ_ERROR;

  /** What a power cut does to bytes that were not synced. */
  static final List<Harm> OF_TAILS = List.of(CUT, ZEROS, ZEROS_TO_THE_END, GARBAGE);

  private static final int PAGE = 4 << 10;
  private static final int STICKY_FILE = 01600;

  /** @param at the first byte that changes */
  void apply(Path file, int at, RandomGenerator random) throws IOException {
    var bytes = Files.readAllBytes(file);
    int end = this == ZEROS_TO_THE_END ? bytes.length : Math.min(bytes.length, at + PAGE);
    switch (this) {
      case FLIPPED_BYTE -> IntStream.range(at, Math.min(end, at + 1))
          .forEach(i -> bytes[i] = (byte) (bytes[i] ^ 1 << random.nextInt(Byte.SIZE)));
      case ZEROS, ZEROS_TO_THE_END -> Arrays.fill(bytes, at, end, (byte) 0);
      case GARBAGE -> IntStream.range(at, end).forEach(i -> bytes[i] = (byte) random.nextInt());
      case CUT, MISSING -> {
      }
      case READ_ERROR -> Files.setAttribute(file, "unix:mode", STICKY_FILE);
    }
    if (this == MISSING) {
      Files.delete(file);
    } else if (this != READ_ERROR) {
      Files.write(file, this == CUT ? Arrays.copyOf(bytes, at) : bytes);
    }
  }
}
