/*
 * Simulates a disk that needs time for each read, when it is preloaded into a process. SLOW_READ_MICROS has that time.
 * It answers any number of reads at once. Larger reads are those of compactions, and are not slowed.
 */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define LARGEST_BYTES (64 << 10)

static struct timespec delay;

__attribute__((constructor)) static void begin(void) {
  const char *micros = getenv("SLOW_READ_MICROS");
  delay.tv_nsec = micros ? 1000 * atol(micros) : 0;
  /* Linux would add up to 50 µs to each sleep. Threads inherit the setting. */
  prctl(PR_SET_TIMERSLACK, 1);
}

ssize_t pread64(int fd, void *into, size_t bytes, off_t from) {
  if (bytes <= LARGEST_BYTES && delay.tv_nsec > 0) nanosleep(&delay, NULL);
  return syscall(SYS_pread64, fd, into, bytes, from);
}

ssize_t pread(int fd, void *into, size_t bytes, off_t from) { return pread64(fd, into, bytes, from); }
