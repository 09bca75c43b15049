package dev.torc.losing.verticles;

import dev.torc.verticles.time.SystemClock;

final class TrustsItsOwnClock {
  boolean isDue(long atMillis) {
    return SystemClock.wallMillis() >= atMillis;
  }
}
