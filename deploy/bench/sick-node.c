// Preloaded into a node by the benchmark sick-node. The first byte of the file SICK_FILE names the present fault:
// s and m slow syncs, h hung syncs, e failing syncs, f a full disk, a and b a clock that is an hour ahead or behind.
// Each socket gets the mark SICK_MARK, by which nft knows the node's packets.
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

__attribute__((constructor)) static void map_fault(void) {
  int file = open(getenv("SICK_FILE"), O_RDONLY | O_CLOEXEC);
  fault = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
  close(file);
}

static int sync_fails(void) {
  if (*fault == 's') usleep(100000);
  if (*fault == 'm') usleep(2000);
  while (*fault == 'h') usleep(10000);
  return *fault == 'e' && (errno = EIO);
}

int fsync(int file) {
  REAL(fsync);
  return sync_fails() ? -1 : real(file);
}

int fdatasync(int file) {
  REAL(fdatasync);
  return sync_fails() ? -1 : real(file);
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
