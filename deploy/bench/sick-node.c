// Preloaded into a node by the benchmark sick-node. The first byte of the file SICK_FILE names the present fault:
// s slow syncs, h hung syncs, e failing syncs, f a full disk, a and b a clock that is an hour ahead or behind.
// Each socket gets the mark SICK_MARK, by which nft knows the node's packets.
// If SICK_SYNC_MICROS is above 0, each sync takes this time and leaves the real disk out.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) static typeof(name) *real; if (!real) real = dlsym(RTLD_NEXT, #name)

static const volatile char *fault = "-";
static int sync_micros;

__attribute__((constructor)) static void map_fault(void) {
  int file = open(getenv("SICK_FILE"), O_RDONLY | O_CLOEXEC);
  fault = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
  close(file);
  sync_micros = atoi(getenv("SICK_SYNC_MICROS") ?: "0");
}

static int sync_fails(void) {
  if (*fault == 's') usleep(100000);
  while (*fault == 'h') usleep(10000);
  return *fault == 'e' && (errno = EIO);
}

static int take_sync_time(void) {
  struct timespec left = {0, 1000L * sync_micros};
  while (nanosleep(&left, &left) != 0) continue;
  return 0;
}

int fsync(int file) {
  REAL(fsync);
  return sync_fails() ? -1 : sync_micros ? take_sync_time() : real(file);
}

int fdatasync(int file) {
  REAL(fdatasync);
  return sync_fails() ? -1 : sync_micros ? take_sync_time() : real(file);
}

ssize_t write(int file, const void *bytes, size_t size) {
  REAL(write);
  struct stat state;
  if (*fault == 'f' && file > STDERR_FILENO && fstat(file, &state) == 0 && S_ISREG(state.st_mode)) {
    errno = ENOSPC;
    return -1;
  }
  return real(file, bytes, size);
}

int statvfs64(const char *path, struct statvfs64 *state) {
  REAL(statvfs64);
  int result = real(path, state);
  if (*fault == 'f') state->f_bavail = state->f_bfree = 0;
  return result;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  REAL(clock_gettime);
  int result = real(clock, time);
  if (clock == CLOCK_REALTIME) time->tv_sec += *fault == 'a' ? 3600 : *fault == 'b' ? -3600 : 0;
  return result;
}

int socket(int domain, int type, int protocol) {
  REAL(socket);
  int made = real(domain, type, protocol), mark = atoi(getenv("SICK_MARK"));
  if (made >= 0) setsockopt(made, SOL_SOCKET, SO_MARK, &mark, sizeof mark);
  return made;
}
