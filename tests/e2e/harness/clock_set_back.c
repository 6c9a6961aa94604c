/* This library acts as if the wall clock were set back by an hour during every timed wait of a
   condition variable. As in the kernel, only a wait for a time of the wall clock lasts longer. */
#define _GNU_SOURCE
#include <pthread.h>
#include <time.h>

/* The monotonic clock counts from the boot, so it never reaches this second of the year 2001. */
static const time_t wall_clock_seconds_min = 1000000000;

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *deadline) {
  if (deadline->tv_sec < wall_clock_seconds_min)
    return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
  const struct timespec later = {deadline->tv_sec + 3600, deadline->tv_nsec};
  return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &later);
}
