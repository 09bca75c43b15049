/*
 * A disk for DiskFaultTest, when it is preloaded into a process. It concerns the files below $DISK_ROOT.
 *
 * While the file "recording" exists, "watched" is copied to "stops/N" before each operation that changes it. So each
 * copy is what a kill at that operation leaves. The file "unsynced" of a copy has a line with the synced length and the
 * name of each file that is longer than that.
 *
 * A sync only notes the length. A read of the middle byte of a file with the sticky bit fails with an I/O error.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define SYNCED "user.torc.synced"
#define REAL(name) ((__typeof__(name) *)dlsym(RTLD_NEXT, #name))

static char watched[1024], recording[1024], copy[1024];
static const char *root;
static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
static __thread int is_copying;
static FILE *unsynced;
static int stops;

__attribute__((constructor)) static void begin(void) {
  root = getenv("DISK_ROOT");
  snprintf(watched, sizeof watched, "%s/watched", root);
  snprintf(recording, sizeof recording, "%s/recording", root);
}

static int copy_one(const char *path, const struct stat *status, int kind, struct FTW *place) {
  char to[PATH_MAX];
  const char *name = path + strlen(watched);
  snprintf(to, sizeof to, "%s%s", copy, name);
  if (kind == FTW_D) {
    mkdir(to, 0700);
    return 0;
  }
  if (strcmp(name, "/unsynced") == 0) {
    return 0;
  }
  int in = open(path, O_RDONLY), out = open(to, O_WRONLY | O_CREAT, 0600);
  long long synced;
  while (sendfile(out, in, NULL, 1 << 30) > 0) {
  }
  if (fgetxattr(in, SYNCED, &synced, sizeof synced) > 0 && synced < status->st_size) {
    fprintf(unsynced, "%lld %s\n", synced, name + 1);
  }
  close(in);
  close(out);
  return 0;
}

/* Returns whether the operation changes a watched file. The lock is held then. RocksDB's text log does not count. */
static int enter(const char *path) {
  if (is_copying || strncmp(path, watched, strlen(watched)) != 0 || strstr(path, "/LOG")) {
    return 0;
  }
  pthread_mutex_lock(&one_at_a_time);
  if (access(recording, F_OK) == 0) {
    char list[PATH_MAX];
    is_copying = 1;
    snprintf(copy, sizeof copy, "%s/stops/%d", root, stops++);
    snprintf(list, sizeof list, "%s/unsynced", copy);
    mkdir(copy, 0700);
    unsynced = fopen(list, "w");
    nftw(watched, copy_one, 16, FTW_PHYS);
    fclose(unsynced);
    is_copying = 0;
  }
  return 1;
}

static long leave(int has_entered, long result) {
  if (has_entered) {
    pthread_mutex_unlock(&one_at_a_time);
  }
  return result;
}

/* @param flags XATTR_CREATE to note the length only before the first write */
static int enter_file(int fd, int flags) {
  char link[32], path[PATH_MAX] = "";
  struct stat status;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  int has_entered = readlink(link, path, sizeof path - 1) > 0 && enter(path);
  if (has_entered && fstat(fd, &status) == 0) {
    long long length = status.st_size;
    fsetxattr(fd, SYNCED, &length, sizeof length, flags);
  }
  return has_entered;
}

#define CHANGE(entering, call) \
  int has_entered = entering;  \
  return leave(has_entered, call)

ssize_t write(int fd, const void *from, size_t bytes) {
  CHANGE(enter_file(fd, XATTR_CREATE), REAL(write)(fd, from, bytes));
}

ssize_t pwrite64(int fd, const void *from, size_t bytes, off64_t at) {
  CHANGE(enter_file(fd, XATTR_CREATE), REAL(pwrite64)(fd, from, bytes, at));
}

ssize_t pwrite(int fd, const void *from, size_t bytes, off_t at) { return pwrite64(fd, from, bytes, at); }
int ftruncate64(int fd, off64_t bytes) { CHANGE(enter_file(fd, XATTR_CREATE), REAL(ftruncate64)(fd, bytes)); }
int ftruncate(int fd, off_t bytes) { return ftruncate64(fd, bytes); }
int fsync(int fd) { CHANGE(enter_file(fd, 0), 0); }
int fdatasync(int fd) { return fsync(fd); }
int rename(const char *from, const char *to) { CHANGE(enter(from), REAL(rename)(from, to)); }
int unlink(const char *path) { CHANGE(enter(path), REAL(unlink)(path)); }
int rmdir(const char *path) { CHANGE(enter(path), REAL(rmdir)(path)); }
int mkdir(const char *path, mode_t mode) { CHANGE(enter(path), REAL(mkdir)(path, mode)); }

/* @param from negative for the position of the file */
static int is_bad(int fd, size_t bytes, off_t from) {
  struct stat status;
  if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode) || !(status.st_mode & S_ISVTX)) {
    return 0;
  }
  from = from < 0 ? lseek(fd, 0, SEEK_CUR) : from;
  errno = EIO;
  return from <= status.st_size / 2 && from + (off_t)bytes > status.st_size / 2;
}

ssize_t pread64(int fd, void *into, size_t bytes, off64_t from) {
  static __typeof__(pread64) *real;
  real = real ? real : REAL(pread64);
  return is_bad(fd, bytes, from) ? -1 : real(fd, into, bytes, from);
}

ssize_t pread(int fd, void *into, size_t bytes, off_t from) { return pread64(fd, into, bytes, from); }
ssize_t read(int fd, void *into, size_t bytes) { return is_bad(fd, bytes, -1) ? -1 : REAL(read)(fd, into, bytes); }

#undef fread_unlocked
size_t fread_unlocked(void *into, size_t size, size_t count, FILE *file) {
  return is_bad(fileno(file), size * count, ftell(file)) ? 0 : REAL(fread_unlocked)(into, size, count, file);
}
