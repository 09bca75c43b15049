// Delays the packets between the machines of a benchmark: network DEVICE FILE. See network.js.
// It reads each packet from 127.0.0.a to 127.0.1.b from the tun device. When the packet is due, it writes it back as
// one from 127.0.1.a to 127.0.0.b. That exchange of two bytes leaves all checksums valid.
// FILE has a 32-bit number for each a and b: the delay in µs, or a negative one if the packets are lost.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define MACHINES 16
#define NANOS 1000000000
// The offsets of the third byte of each address in the header of IPv4. The fourth one names the machine.
#define SOURCE 14
#define TARGET 18

struct packet {
  TAILQ_ENTRY(packet) by_time;
  int64_t due_nanos;
  size_t size;
  uint8_t bytes[];
};

static TAILQ_HEAD(packets, packet) waiting = TAILQ_HEAD_INITIALIZER(waiting);
static const volatile int32_t *delays_micros;

static int64_t now_nanos(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return (int64_t) time.tv_sec * NANOS + time.tv_nsec;
}

static void receive(int device) {
  static uint8_t bytes[65536];
  ssize_t size = read(device, bytes, sizeof bytes);
  if (size < 20 || bytes[0] >> 4 != 4 || bytes[SOURCE + 1] >= MACHINES || bytes[TARGET + 1] >= MACHINES) return;
  int64_t delay_micros = delays_micros[bytes[SOURCE + 1] * MACHINES + bytes[TARGET + 1]];
  if (delay_micros < 0) return;
  struct packet *packet = malloc(sizeof *packet + size), *before = TAILQ_LAST(&waiting, packets);
  if (!packet) err(1, "no memory for a packet");
  packet->due_nanos = now_nanos() + 1000 * delay_micros;
  packet->size = size;
  memcpy(packet->bytes, bytes, size);
  packet->bytes[SOURCE] = bytes[TARGET];
  packet->bytes[TARGET] = bytes[SOURCE];
  while (before && before->due_nanos > packet->due_nanos) before = TAILQ_PREV(before, packets, by_time);
  if (before) TAILQ_INSERT_AFTER(&waiting, before, packet, by_time);
  else TAILQ_INSERT_HEAD(&waiting, packet, by_time);
}

// Returns the time until the next packet is due.
static int64_t deliver(int device) {
  for (struct packet *first; (first = TAILQ_FIRST(&waiting)); free(first)) {
    int64_t left_nanos = first->due_nanos - now_nanos();
    if (left_nanos > 0) return left_nanos;
    TAILQ_REMOVE(&waiting, first, by_time);
    if (write(device, first->bytes, first->size) < 0) err(1, "a packet cannot be delivered");
  }
  return NANOS;
}

// A packet must not wait for a core. A container may forbid real-time scheduling.
static void take_precedence(void) {
  prctl(PR_SET_TIMERSLACK, 1);
  if (sched_setscheduler(0, SCHED_FIFO, &(struct sched_param) {.sched_priority = 1}) != 0) {
    setsid();
    setpriority(PRIO_PROCESS, 0, -20);
  }
}

int main(int count, char **words) {
  if (count != 3) errx(2, "usage: network DEVICE FILE");
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  strncpy(request.ifr_name, words[1], IFNAMSIZ - 1);
  struct pollfd device = {.fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK), .events = POLLIN};
  if (device.fd < 0 || ioctl(device.fd, TUNSETIFF, &request) != 0) err(1, "%s", words[1]);
  delays_micros = mmap(NULL, MACHINES * MACHINES * sizeof(int32_t), PROT_READ, MAP_SHARED, open(words[2], O_RDONLY), 0);
  if (delays_micros == MAP_FAILED) err(1, "%s", words[2]);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  take_precedence();
  for (;;) {
    int64_t left_nanos = deliver(device.fd);
    if (ppoll(&device, 1, &(struct timespec) {left_nanos / NANOS, left_nanos % NANOS}, NULL) > 0) {
      if (device.revents != POLLIN) errx(1, "%s is gone", words[1]);
      receive(device.fd);
    }
  }
}
