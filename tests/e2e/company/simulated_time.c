/* This preloaded library moves a process into the company's time.

   COMPANY_SHIFT is added to the date, in seconds. If COMPANY_WIRE names a socket, the process is
   a scanner. Its monotonic clock then advances only when it waits, and a wait takes no time. At
   short intervals of that clock, the process stops until wire.py has answered all its probes.
   A clock that merely ran faster would lose replies on a busy machine. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static const int64_t second_ns = 1000000000;
static const int64_t round_trip_ns = 50000000;
static const time_t hour_seconds = 3600;

static int (*real_clock)(clockid_t, struct timespec *);
static time_t shift_seconds;
static int wire = -1;
static _Atomic int64_t now_ns;
static int64_t answered_ns;

__attribute__((constructor)) static void start(void) {
  if (real_clock) return;
  real_clock = dlsym(RTLD_NEXT, "clock_gettime");
  shift_seconds = atoll(getenv("COMPANY_SHIFT"));
  if (getenv("COMPANY_WIRE")) wire = atoi(getenv("COMPANY_WIRE"));
  struct timespec now;
  real_clock(CLOCK_MONOTONIC, &now);
  /* The kernel compares deadlines with its own clock, which must not overtake this one. */
  now_ns = (now.tv_sec + hour_seconds) * second_ns;
  unsetenv("LD_PRELOAD");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  start();
  if (clock == CLOCK_MONOTONIC && wire >= 0) {
    const int64_t now = now_ns;
    *time = (struct timespec){now / second_ns, now % second_ns};
    return 0;
  }
  const int result = real_clock(clock, time);
  if (clock == CLOCK_REALTIME) time->tv_sec += shift_seconds;
  /* A server expires nothing on a machine that has just booted. */
  if (clock == CLOCK_BOOTTIME) time->tv_sec += hour_seconds;
  return result;
}

static void skip(const struct timespec *time) {
  now_ns += time->tv_sec * second_ns + time->tv_nsec;
  if (now_ns - answered_ns < round_trip_ns) return;
  answered_ns = now_ns;
  char byte = 0;
  if (write(wire, &byte, 1) != 1 || read(wire, &byte, 1) != 1) abort();
}

/* Only the prober calls this function. */
int ppoll(struct pollfd *sockets, nfds_t count, const struct timespec *time, const sigset_t *mask) {
  if (wire < 0 || !time || mask) abort();
  skip(time);
  return answered_ns == now_ns ? poll(sockets, count, 0) : 0;
}

/* A build with _FORTIFY_SOURCE may call this function instead. */
int __ppoll_chk(struct pollfd *sockets, nfds_t count, const struct timespec *time,
                const sigset_t *mask, size_t bytes) {
  return ppoll(sockets, count, time, mask);
}

int nanosleep(const struct timespec *time, struct timespec *left) {
  int (*real_sleep)(const struct timespec *, struct timespec *) = dlsym(RTLD_NEXT, "nanosleep");
  if (wire < 0) return real_sleep(time, left);
  /* The other threads of a scanner poll for the end of a child process, which takes real time. */
  if (gettid() != getpid()) return real_sleep(&(struct timespec){0, 3000000}, left);
  now_ns += time->tv_sec * second_ns + time->tv_nsec;
  return 0;
}
