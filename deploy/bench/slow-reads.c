/*
 * Simulates a disk that needs time for each read, when it is preloaded into a process. The file that SLOW_READS names
 * has that time in µs, as a 32-bit number. It may change while the process runs. The disk answers any number of reads
 * at once. Larger reads are those of compactions, and are not slowed.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define LARGEST_BYTES (64 << 10)

static const volatile uint32_t *micros;

__attribute__((constructor)) static void begin(void) {
  int file = open(getenv("SLOW_READS"), O_RDONLY);
  micros = mmap(NULL, sizeof *micros, PROT_READ, MAP_SHARED, file, 0);
  if (micros == MAP_FAILED) abort();
  close(file);
  /* Linux would add up to 50 µs to each sleep. Threads inherit the setting. */
  prctl(PR_SET_TIMERSLACK, 1);
}

ssize_t pread64(int fd, void *into, size_t bytes, off_t from) {
  struct timespec delay = {0, micros ? 1000L * *micros : 0};
  if (bytes <= LARGEST_BYTES && delay.tv_nsec > 0) nanosleep(&delay, NULL);
  return syscall(SYS_pread64, fd, into, bytes, from);
}

ssize_t pread(int fd, void *into, size_t bytes, off_t from) { return pread64(fd, into, bytes, from); }
